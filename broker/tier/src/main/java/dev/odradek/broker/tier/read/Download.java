package dev.odradek.broker.tier.read;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.log.remote.CountedSegment;
import io.netty.buffer.ByteBuf;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One request for a byte range of a segment.
@OwnedBy("the lock of ReadStreams; the range is immutable")
final class Download {
    private final CountedSegment segment;
    private final int position;
    private final int sizeBytes;
    private List<ByteBuf> pages = List.of();
    private @Nullable StoreException failure;

    Download(CountedSegment segment, int position, int sizeBytes) {
        this.segment = segment;
        this.position = position;
        this.sizeBytes = sizeBytes;
    }

    CountedSegment segment() {
        return segment;
    }

    int position() {
        return position;
    }

    int sizeBytes() {
        return sizeBytes;
    }

    int endPosition() {
        return position + sizeBytes;
    }

    void complete(List<ByteBuf> downloaded) {
        pages = downloaded;
    }

    void fail(StoreException cause) {
        failure = cause;
    }

    boolean hasPages() {
        return !pages.isEmpty();
    }

    @Nullable StoreException failure() {
        return failure;
    }

    /// Passes ownership of the pages to the caller.
    List<ByteBuf> takePages() {
        List<ByteBuf> taken = pages;
        pages = List.of();
        return taken;
    }
}
