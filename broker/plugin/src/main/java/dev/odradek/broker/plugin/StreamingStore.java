package dev.odradek.broker.plugin;

import dev.odradek.broker.tier.bucket.FileRangeStream;
import dev.odradek.broker.tier.store.ContentDigest;
import dev.odradek.broker.tier.store.SegmentStore;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.log.remote.IndexType;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.SegmentSource;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;

/// A store that reads into streams. Adapters extend it because [PluginLoader] does not expose the
/// node's Netty to them.
public abstract class StreamingStore implements SegmentStore {
    private final boolean verifiesUploads;

    protected StreamingStore(boolean verifiesUploads) {
        this.verifiesUploads = verifiesUploads;
    }

    /// Writes exactly `sizeBytes` bytes of the segment, starting at `position`, to `target`.
    protected abstract void transfer(
            RemoteSegment segment, int position, int sizeBytes, OutputStream target)
            throws StoreException;

    @Override
    public final void read(RemoteSegment segment, int position, int sizeBytes, ByteBuf target)
            throws StoreException {
        int start = target.writerIndex();
        try {
            transfer(segment, position, sizeBytes, new ByteBufOutputStream(target));
        } catch (StoreException e) {
            target.writerIndex(start);
            throw e;
        }
    }

    @Override
    public final void verify(RemoteSegment segment, SegmentSource source)
            throws StoreException, IOException {
        if (!verifiesUploads) {
            return;
        }
        int sizeBytes = segment.sizeBytes();
        var stored = new ContentDigest();
        transfer(segment, 0, sizeBytes, stored);
        try (InputStream local = FileRangeStream.borrowing(source.records(), 0, sizeBytes)) {
            if (!ContentDigest.of(local, sizeBytes).matches(stored)) {
                throw altered(segment, "records");
            }
        }
        for (IndexType type : IndexType.values()) {
            byte[] local = source.index(type);
            if (local != null && local.length > 0 && !Arrays.equals(local, index(segment, type))) {
                throw altered(segment, type + " index");
            }
        }
    }

    private static StoreException altered(RemoteSegment segment, String part) {
        return new StoreException(
                StoreException.Kind.MISCONFIGURED,
                ("The plug-in accepted %s, but returns other bytes for its %s. Check its"
                                + " store. If the plug-in rewrites segments on purpose, set"
                                + " rsm.config.upload.verification.enabled=false")
                        .formatted(segment, part));
    }
}
