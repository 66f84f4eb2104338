package dev.odradek.broker.simulation.planted;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.RemoteRead;
import dev.odradek.broker.partition.RemoteReader;
import dev.odradek.broker.tier.store.SegmentStore;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.controller.spi.ApiError;
import dev.odradek.log.LogTiering;
import dev.odradek.log.ReadBound;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.remote.CustomMetadata;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.log.remote.SegmentSource;
import dev.odradek.metadata.ClusterImage;
import java.io.IOException;
import java.util.SequencedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The faulty replacement methods that [PlantedTierBugs] plant.
public final class PlantedTier {
    private PlantedTier() {}

    public static @Nullable CustomMetadata copyIgnoringFailure(
            SegmentStore store, RemoteSegment segment, SegmentSource source) throws IOException {
        try {
            return store.copy(segment, source);
        } catch (StoreException _) {
            return null;
        }
    }

    public static void allTiered(LogTiering tiering, long offset, LeaderEpochs epochs) {
        tiering.tieredUpTo(Long.MAX_VALUE - 1, epochs);
    }

    public static long allLocalBytes(LogTiering tiering, long lastTieredOffset) {
        return tiering.bytesAfter(-1);
    }

    public static LeaderEpochs latestEpochOnly(LeaderEpochs epochs, long startOffset) {
        return epochs.isEmpty()
                ? epochs
                : LeaderEpochs.EMPTY.assign(epochs.latestEpoch(), startOffset);
    }

    public static RemoteRead readWithoutLimit(
            RemoteReader reader,
            Partition partition,
            long offset,
            int bytesMax,
            ReadBound bound,
            boolean atLeastOneBatch) {
        return reader.read(partition, offset, Integer.MAX_VALUE, bound, atLeastOneBatch);
    }

    public static void closeWithoutLimit(WorkerPool pool, long timeoutMs) {
        pool.close();
    }

    public static boolean containsAnything(SequencedSet<?> set, Object element) {
        return true;
    }

    public static long allDeleted(RemoteSegments segments) {
        return Long.MAX_VALUE;
    }

    public static ApiError permit(ClusterImage image, String topic, String action) {
        return ApiError.NONE;
    }

    public static Object putExceptFlush(
            TreeMap<Object, Object> configs, Object name, Object value) {
        return name.equals("flush.messages") ? value : configs.compute(name, (_, _) -> value);
    }
}
