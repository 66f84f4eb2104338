package dev.odradek.broker.simulation.invariant;

import dev.odradek.broker.partition.Leadership.Leading;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.Replicas;
import dev.odradek.controller.balance.BalancerStatus;
import dev.odradek.controller.balance.slow.SlownessStatus.State;
import dev.odradek.log.PartitionLog;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.Exemption;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// Decides which records a cluster may lose, by the rules of `docs/operating/durability.md`, and
/// knows those that it has lost. It judges by the settings, the operator's requests and the content
/// of the disks after each fault, and ignores what a broker reports about its own losses.
///
/// [ReplicationLedger] feeds it after every step, so it knows a loss before any client can see it.
/// A name refers to the latest topic that had it.
public final class Durability implements MissingRecords {
    private static final long INSPECTION_GAP_MS = 100;

    private final List<ClusterNode> nodes;
    private final Map<PartitionId, PartitionDurability> byId = new HashMap<>();
    private final Map<TopicPartition, PartitionDurability> byName = new TreeMap<>();
    private final List<LossListener> listeners = new ArrayList<>();
    private final List<ObjLongConsumer<PartitionDurability>> discardListeners = new ArrayList<>();
    private ClusterImage image = ClusterImage.EMPTY;
    private @Nullable Consumer<String> notes;
    private long nextInspectionMs = Long.MIN_VALUE;

    public interface LossListener {
        /// Reports a permitted loss of committed records. It is repeated while a replaced leader
        /// commits further ones.
        void onLoss(TopicPartition partition, long fromOffset);
    }

    /// @param nodes a live view
    Durability(List<ClusterNode> nodes) {
        this.nodes = nodes;
    }

    public void onLoss(LossListener listener) {
        listeners.add(listener);
    }

    /// Whether the partition has lost committed records, as permitted.
    public boolean hasLost(TopicPartition partition) {
        return losses(partition) > 0;
    }

    public boolean hasLostIn(String topic) {
        return byName.values().stream()
                .anyMatch(each -> !each.losses.isEmpty() && each.name.topic().equals(topic));
    }

    @Override
    public int losses(TopicPartition partition) {
        return of(partition).map(each -> each.losses.size()).orElse(0);
    }

    @Override
    public boolean isLost(TopicPartition partition, long offset, int earlierLosses) {
        return of(partition).map(each -> each.isLost(offset, earlierLosses)).orElse(false);
    }

    @Override
    public boolean isLostRecord(TopicPartition partition, long offset, int epoch) {
        return of(partition).map(each -> each.isLostRecord(offset, epoch)).orElse(false);
    }

    @Override
    public boolean isLostInFailover(TopicPartition partition, long offset) {
        return of(partition).map(each -> each.isLostInFailover(offset)).orElse(false);
    }

    @Override
    public boolean hasWrongEpoch(TopicPartition partition, long offset) {
        return of(partition).map(each -> each.exposure.hasWrongEpoch(offset)).orElse(false);
    }

    /// Whether the scrub has found the batches to which a replica's checkpoint gives a wrong epoch.
    public boolean awaitsReplacement(PartitionLog log) {
        return Exemption.SCRUB_FINDS_WRONG_EPOCH.appliesIf(
                log.repair().unavailable().stream()
                        .anyMatch(range ->
                                hasWrongEpoch(log.topicPartition(), range.untilOffset() - 1)));
    }

    @Override
    public boolean wasDamagedOnLeader(TopicPartition partition, LongPredicate baseOffset) {
        return of(partition)
                .map(each ->
                        each.lineage.newest() instanceof Lineage.Term term
                                && each.wasDamagedOnLeader(term.epoch, baseOffset))
                .orElse(false);
    }

    @Override
    public boolean wasDamagedOnAnyLeader(TopicPartition partition, LongPredicate baseOffset) {
        return of(partition).map(each -> each.wasDamagedOnAnyLeader(baseOffset)).orElse(false);
    }

    @Override
    public long retainedFrom(TopicPartition partition) {
        return of(partition).map(each -> each.deleted.retainedFrom()).orElse(0L);
    }

    @Override
    public long logStart(TopicPartition partition) {
        return of(partition)
                .map(each -> each.lineage.newest())
                .map(term -> term.logStart)
                .orElse(0L);
    }

    @Override
    public boolean isCompacted(TopicPartition partition) {
        return of(partition).map(PartitionDurability::isCompacted).orElse(false);
    }

    /// Calls `listener` with the earlier and all later offsets of [#discardBefore].
    public void onDiscard(ObjLongConsumer<PartitionDurability> listener) {
        byName.values().stream()
                .filter(each -> each.deleted.retainedFrom() > 0)
                .forEach(each -> listener.accept(each, each.deleted.retainedFrom()));
        discardListeners.add(listener);
    }

    /// Records that retention or the operator may delete the records before an offset. A workload
    /// must call it no later than in its inspection of the step in which a replica deletes them.
    public void discardBefore(PartitionDurability partition, long offset) {
        if (offset > partition.deleted.retainedFrom()) {
            partition.deleted.discardBefore(offset);
            discardListeners.forEach(listener -> listener.accept(partition, offset));
        }
    }

    /// Notes a DeleteRecords request before it is sent.
    ///
    /// @return the action to run if the request succeeds
    public Runnable onDeleteRecords(TopicPartition partition, long offset) {
        of(partition).ifPresent(each -> discardBefore(each, offset));
        PartitionRegistration before = registration(image, partition);
        boolean isAgreed =
                nodes.stream()
                        .filter(node -> node.machine.isRunning())
                        .allMatch(node ->
                                Objects.equals(before, registration(node.image(), partition)));
        return () -> {
            if (isAgreed && before != null && before.equals(registration(image, partition))) {
                of(partition).ifPresent(each -> each.deleted.onAcknowledged(offset, before.isr()));
            }
        };
    }

    private static @Nullable PartitionRegistration registration(
            ClusterImage image, TopicPartition partition) {
        return image.topics().partition(partition.topic(), partition.partition());
    }

    /// Notes a request for a preferred election before it is sent.
    public void onPreferredElection(TopicPartition partition, int timeoutMs) {
        of(partition)
                .ifPresent(each ->
                        each.onPreferredElectionRequested(
                                nodes.getFirst().machine.clock().monotonicMs(), timeoutMs));
    }

    /// Notes the brokers that a controller reports as stalled or unreachable.
    void inspectBalancers() {
        long nowMs =
                nodes.isEmpty() ? nextInspectionMs : nodes.getFirst().machine.clock().monotonicMs();
        if (nowMs < nextInspectionMs) {
            return;
        }
        nextInspectionMs = nowMs + INSPECTION_GAP_MS;
        for (ClusterNode controller : nodes) {
            if (controller.balancerStatus() instanceof BalancerStatus status) {
                for (var broker : status.slowness().brokers()) {
                    if ((broker.state() == State.STALLED || broker.state() == State.UNREACHABLE)
                            && node(broker.id()) instanceof ClusterNode failing) {
                        failing.onReportedFailing();
                    }
                }
            }
        }
    }

    /// Returns nothing until a broker has created a replica.
    public Optional<PartitionDurability> of(TopicPartition partition) {
        return Optional.ofNullable(byName.get(partition));
    }

    public PartitionDurability of(Partition replica) {
        return byId.computeIfAbsent(
                new PartitionId(replica.topicId(), replica.topicPartition().partition()),
                _ -> {
                    var created = new PartitionDurability(replica, this::node);
                    created.onImage(image);
                    // A broker with old metadata may still create a replica of a deleted topic.
                    if (image.topics().topic(created.topicId) != null
                            || !byName.containsKey(created.name)) {
                        byName.put(created.name, created);
                    }
                    return created;
                });
    }

    /// Returns the offset before which the records of the newest leader are committed.
    public long committed(Uuid topicId, int partition) {
        PartitionDurability known = byId.get(new PartitionId(topicId, partition));
        return known == null ? 0 : known.lineage.committed();
    }

    private @Nullable ClusterNode node(int id) {
        for (ClusterNode node : nodes) {
            if (node.id == id) {
                return node;
            }
        }
        return null;
    }

    /// Whether each partition with a replica on this broker has another one, and none of those
    /// counts as having lost power.
    public boolean isRedundant(int brokerId) {
        return byName.values().stream().allMatch(each -> each.isRedundant(brokerId));
    }

    /// Returns the newest metadata that any node has had.
    public ClusterImage image() {
        return image;
    }

    /// Returns the offset of the newest metadata that any node has had.
    public long metadataOffset() {
        return image.provenance().offset();
    }

    /// Notes that a broker has lost a checkpoint of its log start offsets.
    public void onLogStartsLost(ClusterNode node) {
        byName.values().forEach(each -> each.deleted.onCheckpointLost(node.id));
    }

    /// Takes the image of any node.
    void onImage(ClusterImage other) {
        if (other.provenance().offset() > image.provenance().offset()) {
            if (notes != null) {
                noteChanges(other, notes);
            }
            image = other;
            byId.values().forEach(each -> each.onImage(other));
        }
    }

    /// Sets the consumer that receives a trace line for each later change of a partition.
    public void notes(Consumer<String> lines) {
        notes = lines;
    }

    private void noteChanges(ClusterImage next, Consumer<String> lines) {
        Replicas.of(next)
                .forEach((name, now) -> {
                    if (!now.equals(registration(image, name))) {
                        lines.accept(
                                "%s: leader %d in epoch %d, replicas %s, ISR %s, ELR %s, committed %s"
                                        .formatted(
                                                name,
                                                now.leader(),
                                                now.leaderEpoch(),
                                                now.replicas(),
                                                now.isr(),
                                                now.elr(),
                                                of(name).map(each -> each.lineage.committed())
                                                        .orElse(0L)));
                    }
                });
    }

    void onPowerCut(ClusterNode node) {
        byName.values().forEach(each -> each.onPowerCut(node));
    }

    void onDiskReplaced(ClusterNode node) {
        byName.values().forEach(each -> each.onDiskReplaced(node));
    }

    /// See [PartitionDurability#onLeader].
    void onLeader(
            PartitionDurability partition, ClusterNode node, PartitionLog log, Leading leading) {
        int known = partition.losses.size();
        partition.onLeader(node, log, leading);
        for (Lineage.Loss loss : partition.losses.subList(known, partition.losses.size())) {
            listeners.forEach(listener -> listener.onLoss(partition.name, loss.from()));
        }
    }
}
