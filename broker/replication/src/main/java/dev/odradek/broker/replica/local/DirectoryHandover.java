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

/// Hands the partitions in a full or stalled log directory over to other brokers by withdrawing
/// this broker's replicas: leadership moves to other in-sync replicas, and followers leave the ISR.
/// The replicas are restored once the directory is writable again.
///
/// ```
///           its directory is unusable, and another replica is in sync
///   served ------------------------------------------------------------> withdrawn
///          <------------------------------------------------------------
///           it is usable again, or no other replica can lead
/// ```
///
/// A withdrawn replica is reported to the controller as being in a lost directory (KIP-858), which
/// Kafka's controllers understand too. Its real directory is reported when it is restored. A
/// withdrawn replica does not fetch, so that no leader considers it caught up. Followers withdraw a
/// few checks later than leaders, so a partition keeps a leader even when the disks of all replicas
/// are full.
///
/// A leader first waits for its followers, as does one with a damaged log; see [Resignations]. In a
/// stalled directory it does not, because they have had the whole timeout to fetch.
///
/// A stalled directory is marked as failed only once every partition in it has another leader and
/// an ISR without this broker. A stall of shared storage therefore never takes the last replica
/// offline.
@OwnedBy("the metadata queue")
public final class DirectoryHandover implements Replicator {
    /// The interval at which [#check] must be called.
    public static final long CHECK_INTERVAL_MS = 1_000;

    private static final Logger log = LoggerFactory.getLogger(DirectoryHandover.class);
    private static final int FOLLOWER_DELAY_CHECKS = 2;

    private final int brokerId;
    private final LogDirectories logs;
    private final Partitions partitions;
    private final DirectoryAssignments assignments;
    private final Replicator fetchers;
    private final Set<TopicPartition> withdrawn = new HashSet<>();
    private final StallPolicy stalls;
    private final Resignations resignations;
    // The number of consecutive checks that have found an unusable directory.
    private int unusableChecks;

    /// @param timeoutMs how long a directory must be stalled before it is handed over
    /// @param metadataDirectory never handed over by this class, because its stall also blocks
    ///   metadata updates
    public record StallPolicy(long timeoutMs, Path metadataDirectory) {}

    /// @param fetchers replicates the partitions that are not withdrawn
    public DirectoryHandover(
            int brokerId,
            LogDirectories logs,
            Partitions partitions,
            DirectoryAssignments assignments,
            Replicator fetchers,
            StallPolicy stalls) {
        this.stalls = stalls;
        this.resignations = new Resignations(partitions);
        this.brokerId = brokerId;
        this.logs = logs;
        this.partitions = partitions;
        this.assignments = assignments;
        this.fetchers = fetchers;
    }

    public Resignations resignations() {
        return resignations;
    }

    @Override
    public void follow(Partition partition) {
        if (withdrawn.contains(partition.topicPartition())) {
            fetchers.remove(partition.topicPartition());
        } else {
            fetchers.follow(partition);
        }
    }

    @Override
    public void remove(TopicPartition id) {
        withdrawn.remove(id);
        fetchers.remove(id);
    }

    @Override
    public void apply() {
        fetchers.apply();
    }

    /// Checks the log directories, and withdraws or restores their replicas. Must not be called
    /// while a metadata image is being applied.
    ///
    /// @param image the latest applied image
    public void check(ClusterImage image) {
        Set<Path> stalled = logs.stalledFor(stalls.timeoutMs());
        stalled.remove(stalls.metadataDirectory());
        Set<Path> unusable = new TreeSet<>(logs.lackingSpace());
        boolean canWithdraw =
                image.features().metadataVersionOrMinimum().isDirectoryAssignmentSupported();
        if (canWithdraw) {
            unusable.addAll(stalled);
        }
        resignIn(unusable);
        resignations.check(canWithdraw);
        boolean hadUnusable = unusableChecks > 0;
        unusableChecks = unusable.isEmpty() ? 0 : unusableChecks + 1;
        if (unusable.isEmpty() && withdrawn.isEmpty() && resignations.isEmpty()) {
            return;
        }
        int before = withdrawn.size();
        Map<Path, Boolean> isDispensable = new TreeMap<>();
        for (Partition partition : partitions.all()) {
            TopicPartition id = partition.topicPartition();
            PartitionRegistration registration =
                    image.topics().partition(id.topic(), id.partition());
            Path directory = partition.log().io().path();
            if (registration != null) {
                boolean mayWait = resignations.isRequested(id) && !stalled.contains(directory);
                check(
                        partition,
                        registration,
                        resignations.isDue(id) || (unusable.contains(directory) && !mayWait));
                if (stalled.contains(directory) && unusable.contains(directory)) {
                    isDispensable.merge(directory, isReplaced(registration), Boolean::logicalAnd);
                }
            }
        }
        fetchers.apply();
        if (withdrawn.size() != before && (hadUnusable || !unusable.isEmpty())) {
            log.warn(
                    "{} replicas on this broker are offline (previously {}) until their log"
                            + " directories are writable again. Full or stalled directories: {}",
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

    private void resignIn(Set<Path> directories) {
        if (!directories.isEmpty()) {
            partitions.all().stream()
                    .filter(each -> directories.contains(each.log().io().path()))
                    .forEach(resignations::request);
        }
    }

    private boolean isReplaced(PartitionRegistration registration) {
        return registration.hasLeader() && !registration.isr().contains(brokerId);
    }

    private void check(
            Partition partition, PartitionRegistration registration, boolean isUnusable) {
        TopicPartition id = partition.topicPartition();
        boolean hasLeader = registration.leader() != PartitionRegistration.NO_LEADER;
        if (withdrawn.contains(id)) {
            if (!isUnusable || !hasLeader) {
                withdrawn.remove(id);
                assign(partition, logs.directoryIdOf(partition.log()));
                fetchers.follow(partition);
            }
        } else if (isUnusable && mayWithdraw(partition, registration)) {
            withdrawn.add(id);
            assign(partition, DirectoryId.LOST);
            fetchers.remove(id);
        } else if (!hasLeader && DirectoryId.LOST.equals(registration.directory(brokerId))) {
            assign(partition, logs.directoryIdOf(partition.log()));
        }
    }

    private boolean mayWithdraw(Partition partition, PartitionRegistration registration) {
        boolean othersAreInSync =
                registration.isr().contains(brokerId) && registration.isr().size() > 1;
        boolean leads = partition.leadership() instanceof Leadership.Leading;
        return othersAreInSync
                && registration.leader() != PartitionRegistration.NO_LEADER
                && (leads || unusableChecks > FOLLOWER_DELAY_CHECKS);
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
                log.debug(
                        "Not reporting the directory of {} because the broker is shutting down;"
                                + " the next startup will report it",
                        partition.log());
            }
        }
    }
}
