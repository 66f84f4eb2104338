package dev.odradek.broker.recover;

import dev.odradek.broker.recover.Recovery.Outcome;
import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.decision.ClusterView.BrokerTransition;
import dev.odradek.controller.decision.Handovers;
import dev.odradek.controller.decision.LeaderChoice;
import dev.odradek.controller.decision.LeaderFitness;
import dev.odradek.controller.decision.PartitionIndex;
import dev.odradek.controller.decision.ReplicaLogs;
import dev.odradek.controller.spi.ConfigDefinitions;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.LeaderRecoveryState;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.FenceBrokerRecord;
import dev.odradek.wire.metadata.PartitionChangeRecord;
import dev.odradek.wire.metadata.PartitionRecord;
import dev.odradek.wire.metadata.ProducerIdsRecord;
import dev.odradek.wire.metadata.UnregisterBrokerRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The metadata records that remove lost brokers, and give their partitions to the others.
///
/// Lost brokers are unregistered, because an election would wait for the logs of fenced ones. An
/// *absent* broker is down, but may still have its logs. It is only fenced, so that the partitions
/// that need its replica wait for it.
final class BrokerRemoval {
    /// More producer IDs than the lost controllers can have issued without the survivor's
    /// knowledge. A reissued ID would make a leader drop new records as duplicates.
    private static final long PRODUCER_ID_GAP = 1_000_000_000;

    /// More changes of a partition than the lost controllers can have made. Clients and replicas
    /// that have seen a higher leader epoch would ignore the new leader.
    private static final int EPOCH_GAP = 10_000;

    /// Defers each election that needs the replicas' logs to the controller, which can compare
    /// them.
    private static final class UnreadLogs implements ReplicaLogs {
        @Override
        public boolean isInDoubt(Uuid topicId, int partitionId) {
            return false;
        }

        @Override
        public LeaderChoice choose(Ballot ballot) {
            return new LeaderChoice.Wait(ballot.candidates());
        }
    }

    private final Set<Integer> lost;
    private final Set<Integer> absent;
    private final ConfigDefinitions configs;
    private final List<VersionedRecord> records = new ArrayList<>();
    private final Map<Outcome, List<TopicPartition>> outcomes = new TreeMap<>();
    private ClusterImage image;

    BrokerRemoval(
            ClusterImage before,
            Set<Integer> lost,
            Set<Integer> absent,
            ConfigDefinitions configs) {
        this.lost = lost;
        this.absent = absent;
        this.configs = configs;
        this.image = before;
        // The controller's own rules would elect one lost broker in place of another.
        apply(Stream.concat(lost.stream(), absent.stream()).map(this::fence).toList());
        lost.forEach(id -> leavePartitions(id, BrokerTransition.loss(id)));
        absent.forEach(id -> leavePartitions(id, BrokerTransition.removal(id)));
        var elections = new ArrayList<VersionedRecord>();
        for (TopicImage topic : before.topics().byName().values()) {
            topic.partitions()
                    .forEach((index, partition) -> decide(topic, index, partition, elections));
        }
        apply(elections);
        apply(skipEpochs());
        var skip = new ProducerIdsRecord().brokerId(-1).brokerEpoch(-1);
        apply(
                List.of(
                        VersionedRecord.of(
                                skip.nextProducerId(
                                        Math.max(0, image.nextProducerId()) + PRODUCER_ID_GAP),
                                0)));
        apply(lost.stream().map(this::unregister).toList());
    }

    Set<Integer> lost() {
        return lost;
    }

    Set<Integer> absent() {
        return absent;
    }

    List<VersionedRecord> records() {
        return records;
    }

    Map<Outcome, List<TopicPartition>> outcomes() {
        return outcomes;
    }

    /// Returns the metadata after the records.
    ClusterImage image() {
        return image;
    }

    private VersionedRecord fence(int id) {
        return VersionedRecord.of(new FenceBrokerRecord().id(id).epoch(epochOf(id)), 0);
    }

    private VersionedRecord unregister(int id) {
        return VersionedRecord.of(
                new UnregisterBrokerRecord().brokerId(id).brokerEpoch(epochOf(id)), 0);
    }

    private long epochOf(int id) {
        return Objects.requireNonNull(image.broker(id)).epoch();
    }

    private void leavePartitions(int id, BrokerTransition transition) {
        var view =
                new ClusterView(
                        image,
                        PartitionIndex.EMPTY,
                        configs,
                        LeaderFitness.Ratings.ALL_HEALTHY,
                        Handovers.IMMEDIATE,
                        new UnreadLogs());
        apply(
                view.applyTransition(
                        transition,
                        image.topics().byName().values().stream().map(TopicImage::id).toList(),
                        partition -> partition.isr().contains(id) || partition.elr().contains(id)));
    }

    private void decide(
            TopicImage topic,
            int index,
            PartitionRegistration before,
            List<VersionedRecord> elections) {
        if (before.replicas().stream().noneMatch(id -> lost.contains(id) || absent.contains(id))) {
            return;
        }
        keepAbsentEligible(topic, index, before, elections);
        List<Integer> survivors =
                before.replicas().stream().filter(id -> hasReplica(before, id)).toList();
        Optional<Integer> complete =
                survivors.stream()
                        .filter(id -> !absent.contains(id))
                        .filter(id -> before.isr().contains(id) || before.elr().contains(id))
                        .findFirst();
        Outcome outcome;
        if (complete.isPresent()) {
            outcome = Outcome.COMPLETE;
            replaceLostLastLeader(topic, index, complete.get(), elections);
        } else if (survivors.stream().anyMatch(absent::contains)) {
            outcome = Outcome.WAITING;
        } else if (survivors.size() == 1) {
            outcome = Outcome.INCOMPLETE;
            elections.add(elect(topic, index, survivors.getFirst()));
        } else {
            outcome = survivors.isEmpty() ? Outcome.LOST : Outcome.UNDECIDED;
        }
        outcomes.computeIfAbsent(outcome, _ -> new ArrayList<>())
                .add(new TopicPartition(topic.name(), index));
    }

    /// The ELR takes only the replicas that leave the ISR last, because records may be committed
    /// between two departures. None were here, so any of the absent ones may lead once it is back.
    private void keepAbsentEligible(
            TopicImage topic,
            int index,
            PartitionRegistration before,
            List<VersionedRecord> changes) {
        List<Integer> elr =
                Objects.requireNonNull(image.topics().partition(topic.name(), index)).elr();
        List<Integer> eligible =
                Stream.concat(elr.stream(), before.isr().stream().filter(absent::contains))
                        .distinct()
                        .toList();
        if (!elr.isEmpty() && !eligible.equals(elr)) {
            changes.add(
                    versioned(
                            new PartitionChangeRecord()
                                    .topicId(topic.id())
                                    .partitionId(index)
                                    .eligibleLeaderReplicas(eligible)));
        }
    }

    /// If the survivor starts after a power loss, it leaves the ELR, and the election then waits
    /// for the last leader.
    private void replaceLostLastLeader(
            TopicImage topic, int index, int survivor, List<VersionedRecord> changes) {
        PartitionRegistration now =
                Objects.requireNonNull(image.topics().partition(topic.name(), index));
        if (now.lastKnownElr().stream().anyMatch(lost::contains)) {
            changes.add(
                    versioned(
                            new PartitionChangeRecord()
                                    .topicId(topic.id())
                                    .partitionId(index)
                                    .lastKnownElr(List.of(survivor))));
        }
    }

    private boolean hasReplica(PartitionRegistration partition, int id) {
        return !lost.contains(id)
                && image.broker(id) instanceof BrokerRegistration broker
                && broker.hasOnlineDirectory(Objects.requireNonNull(partition.directory(id)));
    }

    /// A fenced broker only becomes the ISR, and so the leader once it has started.
    private VersionedRecord elect(TopicImage topic, int index, int id) {
        boolean isActive = Objects.requireNonNull(image.broker(id)).isActive();
        var record =
                new PartitionChangeRecord()
                        .topicId(topic.id())
                        .partitionId(index)
                        .isr(List.of(id))
                        .leader(isActive ? id : PartitionRegistration.NO_LEADER)
                        .leaderRecoveryState(LeaderRecoveryState.RECOVERING.code());
        if (image.features().isElrEnabled()) {
            record.eligibleLeaderReplicas(List.of())
                    .lastKnownElr(isActive ? List.of() : List.of(id));
        }
        return versioned(record);
    }

    private VersionedRecord versioned(Message partitionRecord) {
        return new VersionedRecord(
                partitionRecord,
                image.features().metadataVersionOrMinimum().partitionRecordVersion());
    }

    private List<VersionedRecord> skipEpochs() {
        var skips = new ArrayList<VersionedRecord>();
        for (TopicImage topic : image.topics().byName().values()) {
            topic.partitions()
                    .forEach((index, partition) -> {
                        PartitionRecord record =
                                partition
                                        .toRecord(topic.id(), index, image.features())
                                        .leaderEpoch(
                                                Math.addExact(partition.leaderEpoch(), EPOCH_GAP))
                                        .partitionEpoch(
                                                Math.addExact(
                                                        partition.partitionEpoch(), EPOCH_GAP));
                        skips.add(versioned(record));
                    });
        }
        return skips;
    }

    private void apply(List<VersionedRecord> more) {
        var delta = new ImageDelta(image);
        more.forEach(delta::replay);
        image = delta.apply(image.provenance());
        records.addAll(more);
    }
}
