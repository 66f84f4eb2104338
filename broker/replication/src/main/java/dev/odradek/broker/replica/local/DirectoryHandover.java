package dev.odradek.broker.replica.local;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.QueueClosedException;
import dev.odradek.broker.partition.Leadership;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.partition.Replicator;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.DirectoryId;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Has other brokers do what a full or stalled log directory cannot: its leaderships go to in-sync
/// replicas, its followers leave the ISR, and all come back once it can be written again.
///
/// ```
///           its directory is unusable, and another replica is in sync
///   served ------------------------------------------------------------> withdrawn
///          <------------------------------------------------------------
///           it is usable again, or no other replica can lead
/// ```
///
/// The controller is told that a withdrawn replica lies in a directory that is lost (KIP-858),
/// which Kafka's controllers understand, too, and afterwards where it really lies. Meanwhile it
/// copies nothing, so that no leader takes it for caught up. Followers withdraw a while after
/// leaders: as long as a partition is led, it keeps its leader, even when all replicas are full.
///
/// A stalled directory fails only once every partition in it has another leader and an ISR without
/// this broker. So a stall of shared storage never takes the last replica offline.
@OwnedBy("the metadata queue")
public final class DirectoryHandover implements Replicator {
    /// How often to call [#review].
    public static final long REVIEW_MS = 1_000;

    private static final Logger log =
            LoggerFactory.getLogger("dev.odradek.broker.metadata.DirectoryHandover");
    private static final int FOLLOWERS_AFTER_REVIEWS = 2;

    private final int brokerId;
    private final LogDirectories logs;
    private final Partitions partitions;
    private final DirectoryAssignments assignments;
    private final Replicator fetchers;
    private final Set<TopicPartition> withdrawn = new HashSet<>();
    private final StallPolicy stalls;
    // How many reviews in a row have found a directory unusable.
    private int reviews;

    /// @param timeoutMs for how long a directory must be stalled before it is handed over
    /// @param metadataDirectory is not handed over here, because its stall stops the metadata
    public record StallPolicy(long timeoutMs, Path metadataDirectory) {}

    /// @param fetchers copy what is not withdrawn
    public DirectoryHandover(
            int brokerId,
            LogDirectories logs,
            Partitions partitions,
            DirectoryAssignments assignments,
            Replicator fetchers,
            StallPolicy stalls) {
        this.stalls = stalls;
        this.brokerId = brokerId;
        this.logs = logs;
        this.partitions = partitions;
        this.assignments = assignments;
        this.fetchers = fetchers;
    }

    @Override
    public void follow(Partition partition) {
        if (withdrawn.contains(partition.topicPartition())) {
            fetchers.leave(partition.topicPartition());
        } else {
            fetchers.follow(partition);
        }
    }

    @Override
    public void leave(TopicPartition id) {
        withdrawn.remove(id);
        fetchers.leave(id);
    }

    @Override
    public void apply() {
        fetchers.apply();
    }

    /// Looks after the directories; between two images.
    ///
    /// @param image the newest that is applied
    public void review(ClusterImage image) {
        Set<Path> stalled = logs.stalledFor(stalls.timeoutMs());
        stalled.remove(stalls.metadataDirectory());
        Set<Path> unusable = new TreeSet<>(logs.lackingSpace());
        if (image.features().metadataVersionOrMinimum().isDirectoryAssignmentSupported()) {
            unusable.addAll(stalled);
        }
        reviews = unusable.isEmpty() ? 0 : reviews + 1;
        if (unusable.isEmpty() && withdrawn.isEmpty()) {
            return;
        }
        int before = withdrawn.size();
        Map<Path, Boolean> isDispensable = new TreeMap<>();
        for (Partition partition : partitions.all()) {
            TopicPartition id = partition.topicPartition();
            PartitionRegistration known = image.topics().partition(id.topic(), id.partition());
            Path directory = partition.log().directory().getParent();
            if (known != null && directory != null) {
                review(partition, known, unusable.contains(directory));
                if (stalled.contains(directory) && unusable.contains(directory)) {
                    isDispensable.merge(directory, isReplaced(known), Boolean::logicalAnd);
                }
            }
        }
        fetchers.apply();
        if (withdrawn.size() != before) {
            log.warn(
                    "Other brokers stand in for {} replicas (before: {}); full or stalled log"
                            + " directories: {}",
                    withdrawn.size(),
                    before,
                    unusable);
        }
        isDispensable.forEach((directory, dispensable) -> {
            if (dispensable) {
                logs.failIfStalled(directory);
            }
        });
    }

    private boolean isReplaced(PartitionRegistration known) {
        return known.hasLeader() && !known.isr().contains(brokerId);
    }

    private void review(Partition partition, PartitionRegistration known, boolean isUnusable) {
        TopicPartition id = partition.topicPartition();
        boolean isLed = known.leader() != PartitionRegistration.NO_LEADER;
        if (withdrawn.contains(id)) {
            if (!isUnusable || !isLed) {
                withdrawn.remove(id);
                assign(partition, logs.directoryIdOf(partition.log()));
                fetchers.follow(partition);
            }
        } else if (isUnusable && mayWithdraw(partition, known)) {
            withdrawn.add(id);
            assign(partition, DirectoryId.LOST);
            fetchers.leave(id);
        } else if (!isLed && DirectoryId.LOST.equals(known.directory(brokerId))) {
            assign(partition, logs.directoryIdOf(partition.log()));
        }
    }

    private boolean mayWithdraw(Partition partition, PartitionRegistration known) {
        boolean othersAreInSync = known.isr().contains(brokerId) && known.isr().size() > 1;
        boolean leads = partition.leadership() instanceof Leadership.Leading;
        return othersAreInSync
                && known.leader() != PartitionRegistration.NO_LEADER
                && (leads || reviews > FOLLOWERS_AFTER_REVIEWS);
    }

    private void assign(Partition partition, @Nullable Uuid directory) {
        if (directory != null) {
            int index = partition.topicPartition().partition();
            try {
                if (directory.equals(DirectoryId.LOST)) {
                    assignments.assign(partition.topicId(), index, directory, () -> {});
                } else {
                    assignments.restore(partition.topicId(), index, directory);
                }
            } catch (QueueClosedException e) {
                log.debug("The broker stops; the next start tells of {}", partition.log());
            }
        }
    }
}
