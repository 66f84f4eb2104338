package dev.odradek.sim;

import io.netty.buffer.ByteBuf;

/// Bytes that were sent with `sendfile`. They refer to the pages of their file until the receiver
/// reads them, so a write to the file changes them in flight.
///
/// As on Linux, a truncation detaches the later pages with their content. The page that it divides
/// stays shared, and shows zeros or whatever is appended next.
public final class SharedPages {
    public static final int LINUX_PAGE_BYTES = SimFile.PAGE_BYTES;

    private final SimFile file;
    private final int position;
    private final ByteBuf sent;
    private final int pageBytes;
    // The position in the file from which no byte is shared.
    private int sharedUntil;

    SharedPages(SimFile file, int position, ByteBuf sent, int pageBytes) {
        this.file = file;
        this.position = position;
        this.sent = sent.slice();
        this.pageBytes = pageBytes;
        this.sharedUntil = position + sent.readableBytes();
    }

    /// Notes that the receiver has read the bytes, after which they no longer change.
    public void onRead() {
        file.sharedPages.remove(this);
    }

    void onWrite(int at, byte[] bytes) {
        int from = Math.max(at, position);
        int until = Math.min(at + bytes.length, sharedUntil);
        if (from < until) {
            sent.setBytes(from - position, bytes, from - at, until - from);
        }
    }

    void onTruncation(int sizeBytes) {
        int pageEnd = Math.ceilDiv(sizeBytes, pageBytes) * pageBytes;
        sharedUntil = Math.min(sharedUntil, pageEnd);
        onWrite(sizeBytes, new byte[pageEnd - sizeBytes]);
    }
}
