package dev.odradek.broker.net.response;

import io.netty.channel.DefaultFileRegion;
import java.io.IOException;
import java.nio.channels.FileChannel;

/// A chunk of a file that is transferred from the page cache to a socket. Once it is sent or
/// discarded, it releases its reference to the enclosing [FileRangeSender]. The file stays open.
final class RecordsRegion extends DefaultFileRegion {
    private final FileRangeSender range;

    /// @param range the range that the chunk belongs to; the caller has already added a reference
    ///   to it for this chunk
    RecordsRegion(FileChannel channel, FileRangeSender range, long position, int sizeBytes) {
        super(channel, position, sizeBytes);
        this.range = range;
    }

    /// Both transports call this before each transfer. A chunk may wait for its socket
    /// indefinitely.
    @Override
    public void open() throws IOException {
        if (range.isTruncated()) {
            throw range.truncation();
        }
    }

    @Override
    protected void deallocate() {
        range.release();
    }
}
