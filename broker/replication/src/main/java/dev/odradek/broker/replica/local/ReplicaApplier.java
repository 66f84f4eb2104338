package dev.odradek.broker.replica.local;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.disk.DiskFailureKind;
import dev.odradek.base.logging.BugLog;
import dev.odradek.broker.metadata.MetadataPublisher;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.partition.ReplicaContext;
import dev.odradek.broker.partition.Replicator;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.TieringConfig;
import dev.odradek.log.node.LogChanges;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.log.node.OfflineDirectory;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.DirectoryId;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.LocalReplicaChanges;
import dev.odradek.metadata.LocalReplicaChanges.LocalReplica;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies the cluster metadata to this node's replicas: creates and deletes their logs, and makes
/// them leaders or followers.
@OwnedBy("the metadata queue")
public final class ReplicaApplier implements MetadataPublisher.Subscriber {
    private static final Logger log = LoggerFactory.getLogger(ReplicaApplier.class);
    private static final BugLog bugs = new BugLog(log);

    private final ReplicaContext context;
    private final Replicator replicator;
    private final int brokerId;
    private final LogDirectories logs;
    private final Partitions partitions;
    private final LogConfigs configs;
    private final DirectoryReports directories;
    private final LongSupplier brokerEpoch;
    // Whether the first image has been applied. The partitions in that image predate this process.
    private boolean started;

    // Whether an image with the registration of this process has been applied.
    private boolean isRegistered;
    private final Map<TopicPartition, LostReplica> lost = new HashMap<>();
    // Partitions whose logs cannot be created yet. They wait for disk space, file descriptors, a
    // stalled disk, a leader or a restore.
    private final Set<TopicPartition> pendingCreation = new HashSet<>();
    private final MissingLogs missingLogs;
    private final RestoreHolds restores;
    // Topics whose logs stay tiered until an image with this broker's registration confirms that
    // they are not.
    private final Set<String> keptTiered = new HashSet<>();
    // Partitions that are not served because their logs are unavailable. Other threads read the
    // size of this set.
    private final Set<TopicPartition> offline = ConcurrentHashMap.newKeySet();

    /// A replica that this broker hosted until its log directory failed.
    ///
    /// @param isAssigned whether it has stayed assigned to this broker since. After a replica move,
    ///   the image can still name its previous directory, in which it must not be created empty
    private record LostReplica(Uuid topicId, boolean isAssigned) {}

    /// Supplies the log configuration of a topic.
    @FunctionalInterface
    public interface LogConfigs {
        LogConfig of(ClusterImage image, String topic);
    }

    /// @param brokerEpoch this broker's epoch; -1 until it is registered
    public ReplicaApplier(
            ReplicaContext context,
            Replicator replicator,
            LogDirectories logs,
            Partitions partitions,
            LogConfigs configs,
            DirectoryAssignments assignments,
            LongSupplier brokerEpoch) {
        this.context = context;
        this.replicator = replicator;
        this.brokerId = context.brokerId();
        this.logs = logs;
        this.missingLogs = new MissingLogs(brokerId, logs);
        this.restores = new RestoreHolds(brokerId);
        this.partitions = partitions;
        this.configs = configs;
        this.directories = new DirectoryReports(brokerId, logs, assignments);
        this.brokerEpoch = brokerEpoch;
    }

    @Override
    public void onImage(ImageDelta delta, ClusterImage image) {
        directories.onImage(image);
        LocalReplicaChanges changes = LocalReplicaChanges.of(delta.topics(), brokerId);
        Function<String, LogConfig> settings = settings(image);
        changes.deleted().forEach(this::close);
        logs.changes().delete(changes.deleted());
        topics(changes.deleted()).forEach(topic -> removeMetersIfUnhosted(topic, image));
        reconfigureKeptTiered(image);
        boolean mayLead = !predatesRegistration(image);
        if (!isRegistered && mayLead && image.broker(brokerId) != null) {
            isRegistered = true;
            // The previous process may have changed a replica's directory after the image in which
            // this one opened its log. A move that has resumed reports its own result.
            correctDirectories(image, id -> logs.future(id) == null);
        }
        changes.leaders().forEach((id, replica) -> apply(id, replica, image, settings, mayLead));
        changes.followers().forEach((id, replica) -> apply(id, replica, image, settings, true));
        topics(changes.followers().keySet())
                .forEach(topic -> {
                    if (hosted(topic, image).noneMatch(Partition::isLeader)) {
                        context.meters().onNoLeadership(topic);
                    }
                });
        replicator.apply();
        logMissingLogs(image);
        if (started
                && !DirectoryReports.areRecorded(delta.before())
                && DirectoryReports.areRecorded(image)) {
            correctDirectories(image, _ -> true);
        }
        started = true;
    }

    /// Reports the directories of the selected replicas where the image has others.
    private void correctDirectories(ClusterImage image, Predicate<TopicPartition> selected) {
        for (Partition partition : partitions.all()) {
            TopicPartition id = partition.topicPartition();
            var registration = image.topics().partition(partition.topicId(), id.partition());
            if (registration != null && selected.test(id)) {
                directories.report(
                        partition.log(),
                        registration.directory(brokerId),
                        pendingCreation.contains(id));
            }
        }
    }

    private static Set<String> topics(Set<TopicPartition> partitions) {
        return partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet());
    }

    /// Removes the meters of a deleted topic. Must run before the partitions of a new topic with
    /// the same name are created.
    private void removeMetersIfUnhosted(String topic, ClusterImage image) {
        if (hosted(topic, image).findAny().isEmpty()) {
            context.meters().removeTopic(topic);
        }
    }

    /// Returns the partitions of a topic that this broker hosts.
    private Stream<Partition> hosted(String topic, ClusterImage image) {
        TopicImage known = image.topics().topic(topic);
        return known == null
                ? Stream.empty()
                : known.partitions().keySet().stream()
                        .flatMap(index ->
                                Stream.ofNullable(
                                        partitions.get(new TopicPartition(topic, index))));
    }

    /// Returns a cached config lookup, so that all partitions of a topic, possibly thousands, share
    /// one instance.
    private Function<String, LogConfig> settings(ClusterImage image) {
        Map<String, LogConfig> known = new HashMap<>();
        return topic -> known.computeIfAbsent(topic, t -> configs.of(image, t));
    }

    /// Retries creating the logs that could not be created earlier. Called periodically, never
    /// while an image is being applied.
    ///
    /// @param image the latest applied image
    /// @return the partitions that are now served
    public Collection<TopicPartition> createMissingLogs(ClusterImage image) {
        if (pendingCreation.isEmpty()) {
            return List.of();
        }
        reconfigureKeptTiered(image);
        List<TopicPartition> created = new ArrayList<>();
        Function<String, LogConfig> settings = settings(image);
        for (TopicPartition id : List.copyOf(pendingCreation)) {
            TopicImage topic = image.topics().topic(id.topic());
            PartitionRegistration registration =
                    topic == null ? null : topic.partition(id.partition());
            if (topic == null
                    || registration == null
                    || !registration.replicas().contains(brokerId)) {
                cancelPendingCreation(id);
                continue;
            }
            var replica = new LocalReplica(topic.id(), registration, true, true);
            boolean leads = registration.leader() == brokerId;
            apply(id, replica, image, settings, !leads || !predatesRegistration(image));
            if (!pendingCreation.contains(id)) {
                created.add(id);
            }
        }
        replicator.apply();
        logMissingLogs(image);
        return created;
    }

    /// Whether the replica's log must not be created until another replica is the leader.
    private boolean mustWaitForLeader(
            TopicPartition id,
            LocalReplica replica,
            ClusterImage image,
            Function<String, LogConfig> settings) {
        boolean mustWaitForLeader =
                partitions.get(id) == null
                        && logs.get(id) == null
                        && missingLogs.mustWait(
                                id,
                                replica.partition(),
                                isNew(id, replica),
                                image,
                                !predatesRegistration(image),
                                () ->
                                        settings.apply(id.topic())
                                                .replicas()
                                                .uncleanLeaderElection());
        if (mustWaitForLeader) {
            pendingCreation.add(id);
        }
        return mustWaitForLeader;
    }

    private void logMissingLogs(ClusterImage image) {
        if (!predatesRegistration(image)) {
            missingLogs.logIfChanged();
        }
    }

    /// Whether the image predates this broker's current registration. The broker must not become a
    /// leader on the basis of such an image, because the controller revoked its leaderships when it
    /// registered again, and its logs may be ahead of that image.
    private boolean predatesRegistration(ClusterImage image) {
        BrokerRegistration registration = image.broker(brokerId);
        return registration != null && registration.epoch() != brokerEpoch.getAsLong();
    }

    /// Takes the partitions of a failed log directory offline. Requests for them get
    /// KAFKA_STORAGE_ERROR, and they are not recreated in another directory.
    public void onOffline(OfflineDirectory directory) {
        for (TopicPartition id : directory.partitions()) {
            Partition hosted = partitions.get(id);
            // A log that has just moved to this directory may not be attached to the partition yet.
            if (hosted != null
                    && (logs.get(id) == null
                            || directory.path().equals(hosted.log().io().path()))) {
                lost.put(id, new LostReplica(hosted.topicId(), true));
                takeOffline(id);
            }
        }
        log.warn(
                "Took {} partitions offline because log directory {} failed",
                directory.partitions().size(),
                directory.path());
    }

    private void cancelPendingCreation(TopicPartition id) {
        pendingCreation.remove(id);
        missingLogs.remove(id);
        restores.remove(id);
    }

    /// The number of this node's replicas that are not served because their logs are unavailable.
    /// May be called on any thread.
    public int offlineReplicas() {
        return offline.size();
    }

    /// A replica that left the ISR in a controlled shutdown must not fetch again. Kafka before 3.6
    /// would take it for a follower that is about to rejoin, and hold back the high watermark for
    /// `replica.lag.time.max.ms` after this broker exits.
    private boolean hasLeftIsrToShutDown(LocalReplica replica, ClusterImage image) {
        BrokerRegistration self = image.broker(brokerId);
        return self != null
                && self.epoch() == brokerEpoch.getAsLong()
                && self.inControlledShutdown()
                && !replica.partition().isr().contains(brokerId);
    }

    private void close(TopicPartition id) {
        cancelPendingCreation(id);
        lost.computeIfPresent(id, (_, replica) -> new LostReplica(replica.topicId(), false));
        offline.remove(id);
        replicator.remove(id);
        Partition removed = partitions.remove(id);
        if (removed != null) {
            removed.close(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        }
    }

    private void apply(
            TopicPartition id,
            LocalReplica replica,
            ClusterImage image,
            Function<String, LogConfig> settings,
            boolean isCurrent) {
        if (mustWaitForLeader(id, replica, image, settings)) {
            return;
        }
        try {
            Partition partition = hosted(id, replica, image, settings);
            if (partition == null) {
                pendingCreation.add(id);
                if (logs.changes().isStalled(id)) {
                    directories.reportAsLost(id, replica);
                }
                return;
            }
            if (isCurrent && restores.mustWait(partition, replica.partition(), image)) {
                replicator.remove(id);
                pendingCreation.add(id);
                return;
            }
            if (isCurrent) {
                partition.apply(replica.partition());
            }
            if (hasLeftIsrToShutDown(replica, image)) {
                replicator.remove(id);
            } else {
                replicator.follow(partition);
            }
            pendingCreation.remove(id);
            offline.remove(id);
        } catch (LogFailureException e) {
            if (pendingCreation.contains(id)) {
                log.debug("The log of partition {} is still unavailable", id, e);
            } else {
                log.error(
                        "Failed to open or create the log of partition {}; the replica is"
                                + " offline: {}",
                        id,
                        e.getMessage());
            }
            takeOffline(id);
            if (e.getCause() instanceof IOException cause
                    && DiskFailureKind.of(cause).isTransient()) {
                pendingCreation.add(id);
                directories.reportAsLost(id, replica);
            } else {
                directories.reportIfCountedAsOnline(id, replica);
            }
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            bugs.report("applying metadata to partition " + id, bug);
            takeOffline(id);
        }
    }

    /// Stops hosting the partition. Requests for it get KAFKA_STORAGE_ERROR.
    private void takeOffline(TopicPartition id) {
        offline.add(id);
        restores.remove(id);
        replicator.remove(id);
        Partition broken = partitions.remove(id);
        if (broken != null) {
            broken.close(ErrorCode.KAFKA_STORAGE_ERROR);
        }
    }

    /// @return null while the partition's log is waiting for a disk
    private @Nullable Partition hosted(
            TopicPartition id,
            LocalReplica replica,
            ClusterImage image,
            Function<String, LogConfig> settings) {
        Partition known = partitions.get(id);
        if (known != null && known.topicId().equals(replica.topicId())) {
            return known;
        }
        LogChanges changes = logs.changes();
        if (changes.isPending(id)) {
            return null;
        }
        PartitionLog found = logs.get(id);
        if (found != null
                && !found.topicId().equals(replica.topicId())
                && !changes.run(id, () -> adoptOrMarkStray(found, replica))) {
            return null;
        }
        PartitionLog existing = logs.get(id);
        LogConfig config = settings.apply(id.topic());
        Uuid assigned = replica.partition().directory(brokerId);
        if (existing == null) {
            boolean isUnassigned =
                    assigned != null && DirectoryId.isReserved(assigned) && isNew(id, replica);
            LostReplica failed = lost.get(id);
            Uuid directory = failed != null && failed.isAssigned() ? DirectoryId.LOST : assigned;
            existing =
                    changes.create(id, replica.topicId(), config, isUnassigned ? null : directory);
            if (existing == null) {
                return null;
            }
        } else {
            existing.reconfigure(keepTieredIfOutdated(existing, config, image));
        }
        directories.report(existing, assigned, pendingCreation.contains(id));
        var partition = new Partition(context, existing);
        applyMirror(partition, image);
        partitions.add(partition);
        if (logs.future(id) != null) {
            changes.run(id, () -> logs.moves().resume(id));
        }
        return partition;
    }

    /// Handles an existing log whose topic ID differs from the one in the metadata. An empty log
    /// without a topic ID, as left by a power failure right after its creation, is given the topic
    /// ID and used. So is the only replica of a partition, if its `partition.metadata` was deleted.
    ///
    /// Any other log belongs to a topic that was deleted and recreated while the node was down, or
    /// never got its ID. As in Kafka, it is marked as stray and not deleted.
    private void adoptOrMarkStray(PartitionLog found, LocalReplica replica) {
        boolean isBlank = found.topicId().equals(Uuid.ZERO) && found.logEndOffset() == 0;
        // No topic can be created while all its brokers are fenced, so this log is not outdated.
        boolean isOnlyCopy =
                found.maintenance().wasTopicIdDeleted()
                        && replica.partition().replicas().size() == 1;
        if (!(isBlank || isOnlyCopy) || !found.assignTopicId(replica.topicId())) {
            logs.markStray(found.topicPartition());
        } else if (isOnlyCopy) {
            log.warn(
                    "Restored the missing partition.metadata of {}, the partition's only replica",
                    found.directory());
        }
    }

    /// Whether this broker cannot have had a log for the replica before.
    private boolean isNew(TopicPartition id, LocalReplica replica) {
        LostReplica failed = lost.get(id);
        return started
                && replica.isNew()
                && (failed == null || !failed.topicId().equals(replica.topicId()));
    }

    /// Marks as stray the logs of partitions that are no longer assigned to this node, such as
    /// topics deleted while it was down, or a directory from another cluster. As in Kafka, their
    /// files are kept. Called once, after the first image has been applied.
    ///
    /// @return the state of these logs before they were closed
    public List<StrayLog> markStrayLogs(ClusterImage image) {
        List<StrayLog> strays =
                logs.all().stream()
                        .filter(each -> isStray(image, each.topicPartition()))
                        .map(StrayLog::of)
                        .toList();
        logs.changes().markStray(strays.stream().map(StrayLog::partition).toList());
        return strays;
    }

    private boolean isStray(ClusterImage image, TopicPartition id) {
        return partitions.get(id) == null
                && !pendingCreation.contains(id)
                && !isAssignedHere(image, id);
    }

    private boolean isAssignedHere(ClusterImage image, TopicPartition id) {
        var registration = image.topics().partition(id.topic(), id.partition());
        return registration != null && registration.replicas().contains(brokerId);
    }

    /// Applies the current configs to the logs of `topics`. The logs of a deleted topic keep their
    /// last config, which determines the delay before their files are deleted.
    void reconfigure(ClusterImage image, Set<String> topics) {
        Map<String, LogConfig> known = new HashMap<>();
        for (Partition partition : partitions.all()) {
            String topic = partition.topicPartition().topic();
            if (topics.contains(topic) && image.topics().topic(partition.topicId()) != null) {
                LogConfig config = known.computeIfAbsent(topic, t -> configs.of(image, t));
                partition.reconfigure(keepTieredIfOutdated(partition.log(), config, image));
                applyMirror(partition, image);
            }
        }
    }

    private static void applyMirror(Partition partition, ClusterImage image) {
        TopicPartition id = partition.topicPartition();
        String value = image.configs().value(ConfigResource.topic(id.topic()), TopicMirror.CONFIG);
        if (value != null || partition.mirror() != null) {
            var registration = image.topics().partition(id.topic(), id.partition());
            partition.applyMirror(
                    TopicMirror.parse(value),
                    registration == null ? Partition.ANY_EPOCH : registration.leaderEpoch());
        }
    }

    /// Returns the config to apply to an existing log. A config without tiering gives up the remote
    /// records for good, so it must not come from an image that may be older than the log. A broker
    /// with a new metadata directory replays images from before tiering was enabled.
    private LogConfig keepTieredIfOutdated(
            PartitionLog existing, LogConfig config, ClusterImage image) {
        if (config.tiering().enabled()
                || !existing.tiering().hasRemoteRecords()
                || !(predatesRegistration(image) || hasForgottenTiering(existing, config))) {
            return config;
        }
        keptTiered.add(existing.topicPartition().topic());
        return config.with(TieringConfig.UNKNOWN);
    }

    /// Whether a log has remote records that no config change has given up. Disabling requires
    /// `remote.log.delete.on.disable`, so the controllers may have gone back to older metadata.
    private static boolean hasForgottenTiering(PartitionLog existing, LogConfig config) {
        return !config.tiering().deleteOnDisable()
                && !config.compaction().enabled()
                && !InternalTopics.isInternal(existing.topicPartition().topic());
    }

    /// Must run before this broker leads a partition on the basis of `image`.
    private void reconfigureKeptTiered(ClusterImage image) {
        if (!keptTiered.isEmpty() && !predatesRegistration(image)) {
            Set<String> topics = new TreeSet<>(keptTiered);
            keptTiered.clear();
            reconfigure(image, topics);
        }
    }
}
