package dev.odradek.controller.decision;

import static dev.odradek.metadata.PartitionRegistration.NO_LEADER;

import dev.odradek.controller.spi.ApiError;
import dev.odradek.controller.spi.ConfigDefinitions;
import dev.odradek.metadata.BalancerSettings;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.DirectoryId;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/// A metadata image with the derived queries that controller decisions need.
///
/// @param image the newest image, which may be uncommitted
/// @param index the index of the image's partitions
/// @param ratings decides among the replicas that an election may choose
/// @param handovers delays planned leader changes
/// @param logs decides if none of them is known to be complete
public record ClusterView(
        ClusterImage image,
        PartitionIndex index,
        ConfigDefinitions configs,
        LeaderFitness.Ratings ratings,
        Handovers handovers,
        ReplicaLogs logs) {
    private static final String MIN_ISR = "min.insync.replicas";
    private static final String UNCLEAN = "unclean.leader.election.enable";

    public ClusterView(ClusterHistory.State state, ConfigDefinitions configs) {
        this(
                state.image(),
                state.partitions(),
                configs,
                LeaderFitness.Ratings.ALL_HEALTHY,
                Handovers.IMMEDIATE,
                ReplicaLogs.UNKNOWN);
    }

    public ClusterView with(LeaderFitness.Ratings other) {
        return new ClusterView(image, index, configs, other, handovers, logs);
    }

    public ClusterView with(Handovers other) {
        return new ClusterView(image, index, configs, ratings, other, logs);
    }

    public ClusterView with(ReplicaLogs other) {
        return new ClusterView(image, index, configs, ratings, handovers, other);
    }

    public MetadataVersion version() {
        return image.features().metadataVersionOrMinimum();
    }

    /// Returns the balancer's settings as of this image.
    public BalancerSettings balancer() {
        return configs.balancer(image.configs()).settings();
    }

    /// Whether the balancer acts, and is to empty the broker.
    public boolean isDraining(int brokerId) {
        BalancerSettings settings = balancer();
        return settings.mode().acts() && settings.drain().contains(brokerId);
    }

    /// Whether the broker is neither fenced nor in controlled shutdown.
    public boolean isActive(int brokerId) {
        BrokerRegistration broker = image.broker(brokerId);
        return broker != null && broker.isActive();
    }

    /// Returns [ApiError#NONE] if the broker is registered with that epoch, otherwise
    /// STALE_BROKER_EPOCH.
    public ApiError checkBrokerEpoch(int brokerId, long epoch) {
        BrokerRegistration broker = image.broker(brokerId);
        if (broker == null) {
            return new ApiError(
                    ErrorCode.STALE_BROKER_EPOCH,
                    "No broker registration found for broker id " + brokerId);
        }
        if (broker.epoch() != epoch) {
            return new ApiError(
                    ErrorCode.STALE_BROKER_EPOCH,
                    "Expected broker epoch " + broker.epoch() + ", but got broker epoch " + epoch);
        }
        return ApiError.NONE;
    }

    /// Returns the directory for a new replica: the broker's only directory, or a placeholder if
    /// the broker has to choose.
    public Uuid defaultDirectory(int brokerId) {
        BrokerRegistration broker = image.broker(brokerId);
        if (broker == null) {
            return DirectoryId.UNASSIGNED;
        }
        return switch (broker.directories().size()) {
            case 0 -> DirectoryId.MIGRATING;
            case 1 -> broker.directories().getFirst();
            default -> DirectoryId.UNASSIGNED;
        };
    }

    public boolean isUncleanElectionEnabled(TopicImage topic) {
        return "true".equalsIgnoreCase(configs.topicValue(image.configs(), topic.name(), UNCLEAN));
    }

    /// Returns the configured `min.insync.replicas`.
    public int minIsr(TopicImage topic) {
        String value = configs.topicValue(image.configs(), topic.name(), MIN_ISR);
        return value == null ? 1 : Integer.parseInt(value);
    }

    public PartitionChange change(
            TopicImage topic, int partitionId, PartitionRegistration partition) {
        return change(
                new TopicRules(minIsr(topic), false),
                topic,
                partitionId,
                partition,
                this::isActive);
    }

    /// Elects a leader if the partition has none, from outside the ISR if the topic allows that.
    public Optional<VersionedRecord> electIfLeaderless(
            TopicImage topic, int partitionId, PartitionRegistration partition) {
        if (partition.hasLeader()) {
            return Optional.empty();
        }
        var rules = new TopicRules(minIsr(topic), isUncleanElectionEnabled(topic));
        return change(rules, topic, partitionId, partition, this::isActive).record();
    }

    /// Elects the preferred replica if `condition` holds. Returns empty if nothing changes now,
    /// which includes an election that [Handovers] has deferred.
    public Optional<VersionedRecord> electPreferred(
            TopicImage topic,
            int partitionId,
            PartitionRegistration partition,
            Handovers.Condition condition) {
        var id = new PartitionId(topic.id(), partitionId);
        if (!condition.test(this, partition) || handovers.deferElection(id, partition, condition)) {
            return Optional.empty();
        }
        return change(topic, partitionId, partition)
                .election(PartitionChange.Election.PREFERRED)
                .record();
    }

    /// The relevant configs of a topic, looked up once for all its partitions.
    private record TopicRules(int minIsr, boolean isUncleanElectionEnabled) {}

    /// Starts a partition change whose leader must be `acceptable` and have its replica in an
    /// online directory.
    private PartitionChange change(
            TopicRules rules,
            TopicImage topic,
            int partitionId,
            PartitionRegistration partition,
            IntPredicate acceptable) {
        IntPredicate acceptableLeader =
                id -> {
                    BrokerRegistration broker = image.broker(id);
                    Uuid directory = partition.directory(id);
                    return broker != null
                            && acceptable.test(id)
                            && directory != null
                            && broker.hasOnlineDirectory(directory);
                };
        var change =
                new PartitionChange(
                                topic.id(),
                                partitionId,
                                partition,
                                new PartitionChange.Rules(
                                        version(),
                                        image.features().isElrEnabled(),
                                        partition.effectiveMinIsr(rules.minIsr()),
                                        acceptableLeader,
                                        this::defaultDirectory))
                        .ratings(ratings)
                        .handovers(handovers)
                        .logs(logs);
        return rules.isUncleanElectionEnabled()
                ? change.election(PartitionChange.Election.UNCLEAN)
                : change;
    }

    /// A change in the availability of a broker. Unused components are
    /// [PartitionRegistration#NO_LEADER].
    ///
    /// @param removed the broker that leaves every ISR and loses its leaderships
    /// @param added the broker that counts as active, although it is still fenced in the image
    /// @param lost like `removed`, but the broker may have lost data, so it also leaves the ELR
    public record BrokerTransition(int removed, int added, int lost) {
        public static BrokerTransition removal(int brokerId) {
            return new BrokerTransition(brokerId, NO_LEADER, NO_LEADER);
        }

        public static BrokerTransition arrival(int brokerId) {
            return new BrokerTransition(NO_LEADER, brokerId, NO_LEADER);
        }

        public static BrokerTransition loss(int brokerId) {
            return new BrokerTransition(NO_LEADER, NO_LEADER, brokerId);
        }
    }

    /// Returns the leader and ISR changes that `transition` causes in the partitions of `topics`
    /// that match `isAffected`. Source: Kafka 4.3.1
    /// ReplicationControlManager.generateLeaderAndIsrUpdates.
    public List<VersionedRecord> applyTransition(
            BrokerTransition transition,
            Collection<Uuid> topics,
            Predicate<PartitionRegistration> isAffected) {
        return applyTransition(transition, topics, (_, partition) -> isAffected.test(partition));
    }

    /// Like [#applyTransition(BrokerTransition, Collection, Predicate)], for a condition that also
    /// depends on the identity of the partition.
    public List<VersionedRecord> applyTransition(
            BrokerTransition transition,
            Collection<Uuid> topics,
            BiPredicate<PartitionId, PartitionRegistration> isAffected) {
        var records = new ArrayList<VersionedRecord>();
        for (var topicId : topics) {
            TopicImage topic = image.topics().topic(topicId);
            if (topic == null) {
                continue;
            }
            var rules = new TopicRules(minIsr(topic), isUncleanElectionEnabled(topic));
            for (var entry : topic.partitions().entrySet()) {
                if (isAffected.test(new PartitionId(topicId, entry.getKey()), entry.getValue())) {
                    applyTransition(transition, rules, topic, entry.getKey(), entry.getValue())
                            .record()
                            .ifPresent(records::add);
                }
            }
        }
        return records;
    }

    public PartitionChange applyTransition(
            BrokerTransition transition,
            TopicImage topic,
            int partitionId,
            PartitionRegistration partition) {
        var rules = new TopicRules(minIsr(topic), isUncleanElectionEnabled(topic));
        return applyTransition(transition, rules, topic, partitionId, partition);
    }

    private PartitionChange applyTransition(
            BrokerTransition transition,
            TopicRules rules,
            TopicImage topic,
            int partitionId,
            PartitionRegistration partition) {
        var change =
                change(
                        rules,
                        topic,
                        partitionId,
                        partition,
                        id ->
                                id != transition.removed()
                                        && id != transition.lost()
                                        && (id == transition.added() || isActive(id)));
        if (transition.lost() != NO_LEADER) {
            change.uncleanShutdown(transition.lost());
        }
        var isr = new ArrayList<>(partition.isr());
        isr.removeIf(id -> id == transition.removed() || id == transition.lost());
        return change.isr(isr);
    }
}
