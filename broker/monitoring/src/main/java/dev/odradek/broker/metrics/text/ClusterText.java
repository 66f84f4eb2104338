package dev.odradek.broker.metrics.text;

import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.metrics.lag.ConsumerLags;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.groups.GroupCoordinatorShard;
import dev.odradek.groups.GroupProgress;
import dev.odradek.metadata.ClusterImage;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the metrics of topics and of the consumer groups that this broker coordinates.
///
/// Thread-safe.
public final class ClusterText {
    private static final Logger log = LoggerFactory.getLogger(ClusterText.class);
    private static final long GROUPS_TIMEOUT_MS = 5_000;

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

    private List<GroupProgress> progress() {
        try {
            return groups
                    .queryAll(GroupCoordinatorShard::progress)
                    .get(GROUPS_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                    .stream()
                    .flatMap(List::stream)
                    .toList();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException _) {
            log.warn(
                    "Timed out after {} ms waiting for the group coordinator; this scrape omits"
                            + " consumer lag",
                    GROUPS_TIMEOUT_MS);
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
        return List.of();
    }
}
