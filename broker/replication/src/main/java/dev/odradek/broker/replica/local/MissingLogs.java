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

/// Tracks replicas whose log directory no longer exists, because its disk was removed or replaced
/// while the node was down. The controller may still consider such a replica complete; if an empty
/// log became leader in its place, the other replicas would truncate to match it. The replica
/// therefore waits until another replica is the leader, or until the operator accepts data loss.
@OwnedBy("the metadata queue")
final class MissingLogs {
    private static final Logger log = LoggerFactory.getLogger(MissingLogs.class);

    private static final int LOGGED_NAMES_MAX = 10;

    private final int brokerId;
    private final LogDirectories logs;
    private final Set<TopicPartition> waiting = new TreeSet<>();
    private int loggedCount;

    MissingLogs(int brokerId, LogDirectories logs) {
        this.brokerId = brokerId;
        this.logs = logs;
    }

    /// Whether a replica without a local log must wait before it gets an empty one.
    ///
    /// @param isNew whether this broker has never had a log for the partition
    /// @param isCurrent whether `image` includes this broker's current registration
    /// @param mayLoseRecords whether the topic allows unclean leader election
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
                        && DirectoryId.isMissing(partition.directory(brokerId), logs.directoryIds())
                        && !isSafeToRecreate(partition, image, isCurrent, mayLoseRecords);
        if (waits) {
            waiting.add(id);
        } else {
            waiting.remove(id);
        }
        return waits;
    }

    private boolean isSafeToRecreate(
            PartitionRegistration partition,
            ClusterImage image,
            boolean isCurrent,
            BooleanSupplier mayLoseRecords) {
        if (partition.replicas().size() == 1) {
            return true;
        }
        boolean isLedElsewhere = partition.hasLeader() && partition.leader() != brokerId;
        boolean acceptsDataLoss =
                mayLoseRecords.getAsBoolean()
                        && partition.replicas().stream()
                                .noneMatch(id -> id != brokerId && hasLog(image, partition, id));
        return isCurrent && (isLedElsewhere || acceptsDataLoss);
    }

    /// Whether the broker is active and its replica of the partition is in an online directory.
    private static boolean hasLog(ClusterImage image, PartitionRegistration partition, int broker) {
        BrokerRegistration registration = image.broker(broker);
        Uuid directory = partition.directory(broker);
        return registration != null
                && registration.isActive()
                && directory != null
                && registration.hasOnlineDirectory(directory);
    }

    /// Stops tracking a partition that was deleted or no longer has a replica here.
    void remove(TopicPartition id) {
        waiting.remove(id);
    }

    /// Logs the waiting replicas if their number has changed.
    void logIfChanged() {
        if (waiting.size() == loggedCount) {
            return;
        }
        loggedCount = waiting.size();
        if (loggedCount > 0) {
            log.warn(
                    "{} replicas were in log directories that are no longer in log.dirs, and"
                            + " are waiting for another replica to become leader: {}. If none"
                            + " can, restore the directory, elect an out-of-sync replica"
                            + " (kafka-leader-election --election-type unclean), or, if no copy"
                            + " is left, restart the topic empty with"
                            + " unclean.leader.election.enable=true",
                    loggedCount,
                    waiting.stream()
                            .limit(LOGGED_NAMES_MAX)
                            .map(TopicPartition::toString)
                            .collect(
                                    Collectors.joining(
                                            ", ",
                                            "",
                                            loggedCount > LOGGED_NAMES_MAX ? ", ..." : "")));
        }
    }
}
