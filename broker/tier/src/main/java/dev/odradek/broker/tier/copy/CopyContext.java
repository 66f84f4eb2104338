package dev.odradek.broker.tier.copy;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.tier.store.SegmentCatalog;
import dev.odradek.broker.tier.store.SegmentStore;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.wire.codec.Uuid;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The dependencies shared by the tiered partitions of a broker.
///
/// @param disk runs work on the local disk, which must not wait for a store that hangs. Its threads
///   are never interrupted, because that would close files of the log
/// @param ids creates segment IDs
record CopyContext(
        CopySettings settings,
        Clock clock,
        TierQueue queue,
        SegmentStore store,
        SegmentCatalog catalog,
        StoreLane copies,
        StoreLane deletes,
        WorkerPool disk,
        Leases leases,
        CopyQuota quota,
        MetadataBarrier barrier,
        Deadlines deadlines,
        CopyMetrics metrics,
        Supplier<Uuid> ids) {

    /// Returns the segment after a state change by this broker.
    RemoteSegment changed(RemoteSegment segment, SegmentState state) {
        return segment.withState(state, settings.brokerId(), clock.wallMs());
    }

    CompletableFuture<Void> record(RemoteSegment segment, SegmentState state) {
        return catalog.record(changed(segment, state));
    }

    /// Returns the segments of a segment's partition, or null if the catalog is not loaded.
    @Nullable RemoteSegments listingFor(RemoteSegment segment) {
        return catalog.segments(segment.partition());
    }
}
