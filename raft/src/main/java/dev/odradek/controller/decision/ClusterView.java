package dev.odradek.controller.decision;

import static dev.odradek.metadata.PartitionRegistration.NO_LEADER;

import dev.odradek.controller.spi.ApiError;
import dev.odradek.controller.spi.ConfigRules;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.DirectoryId;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/// What the deciding classes ask of an image, beside what it says by itself.
///
/// @param image the newest one, committed or not
/// @param index of its partitions
public record ClusterView(ClusterImage image, PartitionIndex index, ConfigRules configs) {
    private static final String MIN_ISR = "min.insync.replicas";
    private static final String UNCLEAN = "unclean.leader.election.enable";

    public ClusterView(ClusterHistory.State state, ConfigRules configs) {
        this(state.image(), state.partitions(), configs);
    }

    public MetadataVersion version() {
        return image.features().metadataVersionOrMinimum();
    }

    /// Neither fenced nor leaving.
    public boolean isActive(int brokerId) {
        BrokerRegistration broker = image.broker(brokerId);
        return broker != null && broker.isActive();
    }

    /// [ApiError#NONE] when the broker is registered at that epoch.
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

    /// The directory of a new replica as far as the controller can tell: the only one there is, or
    /// the broker's own choice.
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

    /// `min.insync.replicas`, at most the replication factor.
    public int minIsr(TopicImage topic) {
        String value = configs.topicValue(image.configs(), topic.name(), MIN_ISR);
        PartitionRegistration first = topic.partition(0);
        int factor = first == null ? Integer.MAX_VALUE : first.replicas().size();
        return Math.min(value == null ? 1 : Integer.parseInt(value), factor);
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

    /// What the configs say of a topic: looked up once, however many partitions it has.
    private record TopicRules(int minIsr, boolean isUncleanElectionEnabled) {}

    /// A change of a partition whose leader must be one of `acceptable`, on a directory that is
    /// online.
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
                                rules.minIsr(),
                                acceptableLeader,
                                this::defaultDirectory));
        return rules.isUncleanElectionEnabled()
                ? change.election(PartitionChange.Election.UNCLEAN)
                : change;
    }

    /// A broker that comes or goes.
    ///
    /// @param removed leaves every ISR and leads nothing, or [PartitionRegistration#NO_LEADER]
    /// @param added counts as alive although the image still has it fenced, or NO_LEADER
    /// @param lost as removed, and what it had is gone: not eligible any more, or NO_LEADER
    public record Movement(int removed, int added, int lost) {
        public static Movement removal(int brokerId) {
            return new Movement(brokerId, NO_LEADER, NO_LEADER);
        }

        public static Movement arrival(int brokerId) {
            return new Movement(NO_LEADER, brokerId, NO_LEADER);
        }

        public static Movement loss(int brokerId) {
            return new Movement(NO_LEADER, NO_LEADER, brokerId);
        }
    }

    /// What `movement` does to the partitions of `topics` that `concerned` picks: leader and ISR
    /// changes. Source: Kafka 4.3.1 ReplicationControlManager.generateLeaderAndIsrUpdates.
    public List<VersionedRecord> move(
            Movement movement,
            Collection<Uuid> topics,
            Predicate<PartitionRegistration> concerned) {
        var records = new ArrayList<VersionedRecord>();
        for (var topicId : topics) {
            TopicImage topic = image.topics().topic(topicId);
            if (topic == null) {
                continue;
            }
            var rules = new TopicRules(minIsr(topic), isUncleanElectionEnabled(topic));
            for (var entry : topic.partitions().entrySet()) {
                if (concerned.test(entry.getValue())) {
                    move(movement, rules, topic, entry.getKey(), entry.getValue())
                            .record()
                            .ifPresent(records::add);
                }
            }
        }
        return records;
    }

    public PartitionChange move(
            Movement movement, TopicImage topic, int partitionId, PartitionRegistration partition) {
        var rules = new TopicRules(minIsr(topic), isUncleanElectionEnabled(topic));
        return move(movement, rules, topic, partitionId, partition);
    }

    private PartitionChange move(
            Movement movement,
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
                                id != movement.removed()
                                        && id != movement.lost()
                                        && (id == movement.added() || isActive(id)));
        if (movement.lost() != NO_LEADER) {
            change.uncleanShutdown(movement.lost());
        }
        var isr = new ArrayList<>(partition.isr());
        isr.removeIf(id -> id == movement.removed() || id == movement.lost());
        return change.isr(isr);
    }
}
