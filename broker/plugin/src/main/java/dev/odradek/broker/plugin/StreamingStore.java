package dev.odradek.broker.plugin;

import dev.odradek.broker.tier.store.SegmentStore;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.log.remote.RemoteSegment;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import java.io.OutputStream;

/// A store that reads into streams. Adapters extend it because [PluginLoader] does not expose the
/// node's Netty to them.
public abstract class StreamingStore implements SegmentStore {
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
}
