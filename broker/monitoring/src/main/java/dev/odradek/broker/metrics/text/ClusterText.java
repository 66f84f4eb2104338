package dev.odradek.broker.metrics.text;

import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.metrics.lag.LagSurveys;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.groups.GroupCoordinatorShard;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.wire.MirrorNote;
import java.util.function.Supplier;

/// Writes the metrics of topics and of the consumer groups that this broker coordinates.
///
/// Thread-safe.
public final class ClusterText {

    private final int brokerId;
    private final Supplier<ClusterImage> image;
    private final Partitions partitions;
    private final CoordinatorRuntime<GroupCoordinatorShard> groups;
    private final LagSurveys lags;

    /// @param groups queried for the committed offsets, on its own threads
    public ClusterText(
            int brokerId,
            Supplier<ClusterImage> image,
            Partitions partitions,
            CoordinatorRuntime<GroupCoordinatorShard> groups,
            LagSurveys lags) {
        this.brokerId = brokerId;
        this.image = image;
        this.partitions = partitions;
        this.groups = groups;
        this.lags = lags;
    }

    void write(TextWriter out) {
        new PartitionText(brokerId, image.get(), partitions.all(), out).write();
        var text = new GroupText(lags, out);
        var mirrors = new MirrorText(image.get(), out);
        int unavailableShards =
                new GroupScan(groups)
                        .forEach(group -> {
                            if (MirrorNote.isNoteGroup(group.groupId())) {
                                mirrors.add(group);
                            } else {
                                text.add(group);
                            }
                        });
        text.write(unavailableShards);
        mirrors.write();
    }
}
