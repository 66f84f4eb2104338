package dev.odradek.broker.replica.local;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.DirectoryId;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replicas whose log directory is not there any more: its disk was taken out or replaced while the
/// node was down. To the controller such a replica may still be the one that has everything; if an
/// empty log led in its place, the others would cut theirs to match it. So it waits until another
/// one leads, or until the operator says that records may be lost.
@OwnedBy("the metadata queue")
final class GoneLogs {
    private static final Logger log =
            LoggerFactory.getLogger("dev.odradek.broker.metadata.GoneLogs");

    private static final int NAMED_MAX = 10;

    private final int brokerId;
    private final LogDirectories logs;
    private final Set<TopicPartition> waiting = new TreeSet<>();
    private int told;

    GoneLogs(int brokerId, LogDirectories logs) {
        this.brokerId = brokerId;
        this.logs = logs;
    }

    /// Whether the replica, which has no log here, must not get an empty one yet.
    ///
    /// @param isNew this broker never had a log of it
    /// @param isCurrent whether `image` is of the time since this broker registered
    /// @param mayLoseRecords whether the topic's settings say so
    boolean mustWait(
            TopicPartition id,
            PartitionRegistration partition,
            boolean isNew,
            ClusterImage image,
            boolean isCurrent,
            BooleanSupplier mayLoseRecords) {
        boolean waits =
                (!isNew || waiting.contains(id))
                        && logs.offlineCount() == 0
                        && DirectoryId.isGone(partition.directory(brokerId), logs.directoryIds())
                        && !isHarmless(partition, image, isCurrent, mayLoseRecords);
        if (waits) {
            waiting.add(id);
        } else {
            waiting.remove(id);
        }
        return waits;
    }

    private boolean isHarmless(
            PartitionRegistration partition,
            ClusterImage image,
            boolean isCurrent,
            BooleanSupplier mayLoseRecords) {
        if (partition.replicas().size() == 1) {
            return true;
        }
        boolean isLedElsewhere = partition.hasLeader() && partition.leader() != brokerId;
        boolean isGivenUp =
                mayLoseRecords.getAsBoolean()
                        && partition.replicas().stream()
                                .noneMatch(id -> id != brokerId && hasLog(image, partition, id));
        return isCurrent && (isLedElsewhere || isGivenUp);
    }

    /// Whether that broker is alive with what it has of the partition.
    private static boolean hasLog(ClusterImage image, PartitionRegistration partition, int broker) {
        BrokerRegistration registration = image.broker(broker);
        Uuid directory = partition.directory(broker);
        return registration != null
                && registration.isActive()
                && directory != null
                && registration.hasOnlineDirectory(directory);
    }

    /// The partition is deleted, or has no replica here any more.
    void forget(TopicPartition id) {
        waiting.remove(id);
    }

    /// Says which replicas wait, when that has changed.
    void tell() {
        if (waiting.size() == told) {
            return;
        }
        told = waiting.size();
        if (told > 0) {
            log.warn(
                    "{} replicas were in log directories that are not among log.dirs any more, and wait"
                            + " for another replica to lead: {}. Where none can, bring the directory"
                            + " back, elect one that lacks records (kafka-leader-election"
                            + " --election-type unclean), or, where no log is left, let the topic begin"
                            + " anew with unclean.leader.election.enable=true",
                    told,
                    waiting.stream()
                            .limit(NAMED_MAX)
                            .map(TopicPartition::toString)
                            .collect(
                                    Collectors.joining(", ", "", told > NAMED_MAX ? ", ..." : "")));
        }
    }
}
