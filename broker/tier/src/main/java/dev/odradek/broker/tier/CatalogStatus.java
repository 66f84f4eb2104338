package dev.odradek.broker.tier;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.RemoteStatus;
import dev.odradek.broker.tier.store.SegmentCatalog;
import dev.odradek.broker.tier.store.StoreHealth;
import dev.odradek.log.LogTiering;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegments;
import org.jspecify.annotations.Nullable;

/// Derives the status of tiered storage from the catalog and the logs when it is requested.
record CatalogStatus(SegmentCatalog catalog, StoreHealth health) implements RemoteStatus {
    @Override
    public @Nullable Usage usage(Partition partition) {
        RemoteSegments segments =
                catalog.segments(
                        new RemotePartitionId(partition.topicId(), partition.topicPartition()));
        if (segments == null || !partition.log().config().tiering().enabled()) {
            return null;
        }
        LogTiering.Backlog lag = partition.log().tiering().backlog();
        return new Usage(
                segments.sizeBytes(), segments.finishedCount(), lag.bytes(), lag.segments());
    }

    @Override
    public @Nullable String failure() {
        return health.failure();
    }
}
