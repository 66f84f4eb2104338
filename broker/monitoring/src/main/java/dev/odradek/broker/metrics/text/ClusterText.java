package dev.odradek.broker.metrics.text;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.metrics.lag.ConsumerLags;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.groups.GroupCoordinatorShard;
import dev.odradek.groups.GroupProgress;
import dev.odradek.metadata.ClusterImage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/// Writes the metrics of topics and of the consumer groups that this broker coordinates.
///
/// Thread-safe.
public final class ClusterText {
    private static final RateLimitedLog timeouts =
            RateLimitedLog.forFailures(LoggerFactory.getLogger(ClusterText.class));
    private static final long GROUPS_TIMEOUT_MS = 2_000;

    private final int brokerId;
    private final Supplier<ClusterImage> image;
    private final Partitions partitions;
    private final CoordinatorRuntime<GroupCoordinatorShard> groups;
    private final ConsumerLags lags;

    /// @param groups queried for the committed offsets, on its own threads
    public ClusterText(
            int brokerId,
            Supplier<ClusterImage> image,
            Partitions partitions,
            CoordinatorRuntime<GroupCoordinatorShard> groups,
            ConsumerLags lags) {
        this.brokerId = brokerId;
        this.image = image;
        this.partitions = partitions;
        this.groups = groups;
        this.lags = lags;
    }

    void write(TextWriter out) {
        new PartitionText(brokerId, image.get(), partitions.all(), out).write();
        GroupText.write(progress(), lags::of, out);
    }

    /// Returns the groups of the shards that respond in time. A shard blocks if its disk has
    /// stalled and that has not been detected yet.
    private List<GroupProgress> progress() {
        var shards = groups.queryEach(GroupCoordinatorShard::progress);
        try {
            CompletableFuture.allOf(shards.toArray(CompletableFuture<?>[]::new))
                    .get(GROUPS_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException _) {
            timeouts.warn(
                    "Timed out after %d ms waiting for a partition of the group coordinator. This scrape omits the lag of its groups"
                            .formatted(GROUPS_TIMEOUT_MS));
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
        return shards.stream()
                .filter(CompletableFuture::isDone)
                .flatMap(shard -> shard.join().orElse(List.of()).stream())
                .toList();
    }
}
