package dev.odradek.broker.simulation.workload.tier;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.cluster.EventCounts;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.invariant.Durability;
import dev.odradek.broker.simulation.invariant.PartitionDurability;
import dev.odradek.broker.simulation.invariant.ReplicaContents;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.ClusterState;
import dev.odradek.broker.simulation.node.ReplicaFiles;
import dev.odradek.broker.simulation.node.StoredSegments;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimProcess;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.InternalTopics;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Observes the replicas of tiered partitions after every step. It records their committed batches,
/// and checks the invariants of [ObservedPartition] and [ReplicaStateCheck] for whatever has
/// changed.
final class TierLedger {
    private final ClusterState cluster;
    private final Durability durability;
    private final SimClock clock;
    private final TierPlan plan;
    private final StoredSegments stored;
    private final EventCounts events;
    private final Map<RemotePartitionId, ObservedPartition> partitions = new LinkedHashMap<>();
    private final Map<Partition, Observation> replicas = new IdentityHashMap<>();
    private final Map<ObservedPartition, PartitionDurability> durabilities =
            new IdentityHashMap<>();
    private final Map<SimProcess, Long> inspectedSteps = new IdentityHashMap<>();
    private @Nullable Consumer<String> notes;
    private long latestWallMs;
    private long checkedDeletions;
    private boolean mayBeDisabled;
    private boolean mayLackEpochs;

    /// A replica on a running broker.
    record Replica(ClusterNode node, Partition local, ObservedPartition partition) {
        PartitionLog log() {
            return local.log();
        }

        /// Whether the broker has neither restarted nor dropped the replica since.
        boolean isCurrent() {
            return node.partitions().contains(local);
        }

        @Override
        public String toString() {
            return "%s on %s, local from %d".formatted(log(), node, log().localStartOffset());
        }
    }

    /// The state of a replica at its last inspection.
    private static final class Observation {
        // Null for a topic that was never tiered.
        @Nullable Replica replica;
        @Nullable PartitionLog log;
        long logStart;
        long localStart;
        long logEnd;
        boolean isTiered = true;
        boolean needsStateCheck;
    }

    TierLedger(SimCluster cluster, TierPlan plan, StoredSegments stored) {
        this.cluster = cluster.state;
        this.durability = cluster.durability;
        this.clock = cluster.clock;
        this.plan = plan;
        this.stored = stored;
        this.events = cluster.events;
        durability.onDiscard(this::onDiscard);
        durability.onLoss((_, _) ->
                durabilities.forEach(
                        (partition, known) -> partition.onLosses(known.losses.size())));
    }

    /// Sets the consumer that receives a trace line whenever a replica's start offsets change.
    void notes(Consumer<String> lines) {
        notes = lines;
    }

    /// Records a request to disable tiering, without which no replica may drop its remote records.
    void onDisableRequested() {
        mayBeDisabled = true;
    }

    boolean mayBeDisabled() {
        return mayBeDisabled;
    }

    /// Records that a replica may start without the leader epochs of its remote records.
    void onCheckpointsLost() {
        mayLackEpochs = true;
    }

    /// Whether `__remote_log_metadata` has lost committed records, as permitted.
    boolean hasCatalogLost() {
        return durability.hasLostIn(InternalTopics.REMOTE_LOG_METADATA);
    }

    /// Returns all partitions that have existed.
    Collection<ObservedPartition> partitions() {
        return partitions.values();
    }

    private void onDiscard(PartitionDurability discarding, long offset) {
        durabilities.forEach((partition, known) -> {
            if (known.equals(discarding) && offset > partition.retainedFrom()) {
                partition.onDeleteRecords(offset);
            }
        });
    }

    /// Returns the replicas on running brokers.
    List<Replica> replicas() {
        List<Replica> found = new ArrayList<>();
        for (ClusterNode node : cluster.nodes()) {
            for (Partition each : node.partitions()) {
                Replica replica = observation(node, each).replica;
                if (replica != null) {
                    found.add(replica);
                }
            }
        }
        // The order of a broker's partitions may depend on hash codes.
        found.sort(
                Comparator.comparing((Replica each) -> each.node().id)
                        .thenComparing(each -> each.local().topicPartition()));
        return found;
    }

    boolean startsAfterLeader(Replica follower) {
        return replicas().stream()
                .filter(each ->
                        each.local().isLeader() && each.partition().equals(follower.partition()))
                .anyMatch(
                        leader -> leader.log().logStartOffset() < follower.log().logStartOffset());
    }

    /// @throws ViolationException if an invariant does not hold
    void inspect() {
        boolean hasDeletions = checkedDeletions != stored.deletions();
        boolean hasChanged = hasDeletions;
        for (ClusterNode node : cluster.nodes()) {
            latestWallMs = Math.max(latestWallMs, node.machine.clock().wallMs());
            if (!hasRunSinceInspection(node.machine.process()) && !hasDeletions) {
                continue;
            }
            for (Partition each : node.partitions()) {
                Observation seen = observation(node, each);
                if (seen.replica != null) {
                    hasChanged |= inspect(seen.replica, seen);
                }
            }
        }
        if (hasChanged) {
            checkedDeletions = stored.deletions();
            noteDeletedTopics();
            partitions.values().forEach(ObservedPartition::checkStored);
        }
    }

    private boolean hasRunSinceInspection(SimProcess process) {
        Long before = inspectedSteps.put(process, process.steps());
        return before == null || before != process.steps();
    }

    private Observation observation(ClusterNode node, Partition local) {
        Observation seen = replicas.get(local);
        if (seen == null) {
            seen = new Observation();
            replicas.put(local, seen);
            String topic = local.topicPartition().topic();
            if (ClusterPlan.TOPICS.contains(topic) || topic.equals(TierAdmin.RECREATED_TOPIC)) {
                ObservedPartition partition =
                        partitions.computeIfAbsent(
                                new RemotePartitionId(local.topicId(), local.topicPartition()),
                                id -> new ObservedPartition(id, plan, stored));
                durabilities.put(partition, durability.of(local));
                seen.replica = new Replica(node, local, partition);
            }
        }
        return seen;
    }

    /// @return whether the local log start offset has changed
    private boolean inspect(Replica replica, Observation seen) {
        PartitionLog log = replica.log();
        boolean hasNewStart = log.logStartOffset() != seen.logStart;
        boolean hasNewLocalStart = log.localStartOffset() != seen.localStart;
        if (notes != null && (hasNewStart || hasNewLocalStart)) {
            notes.accept(replica + " as " + replica.local().leadership());
        }
        inspectRecords(replica, seen);
        inspectConfig(replica, seen, hasNewStart);
        if (hasNewStart) {
            onNewStart(replica, seen);
        }
        if (hasNewLocalStart) {
            onNewLocalStart(replica, seen);
        }
        seen.logEnd = log.logEndOffset();
        inspectState(replica, seen);
        return hasNewLocalStart;
    }

    private void inspectRecords(Replica replica, Observation seen) {
        PartitionLog log = replica.log();
        ObservedPartition partition = replica.partition();
        if (!partition.hasLost()) {
            if (log.highWatermark() > partition.committed.endOffset()) {
                recordCommits(replica);
            }
            if (log.logEndOffset() != seen.logEnd) {
                partition.onAppend(log);
            }
        }
        if (log.logEndOffset() > seen.logEnd
                && !partition.branches.includes(log, log.logEndOffset())) {
            ReplicaFiles.scan(
                    replica.node().machine.disk(),
                    log,
                    seen.logEnd,
                    log.logEndOffset(),
                    partition.branches::add);
        }
    }

    private void inspectConfig(Replica replica, Observation seen, boolean hasNewStart) {
        boolean isTiered = replica.log().config().tiering().enabled();
        // A stale leader may still copy segments, which are given up as well.
        boolean isRelevant = seen.isTiered || hasNewStart || checkedDeletions != stored.deletions();
        if (!isTiered && mayBeDisabled && isRelevant) {
            replica.partition().onTieringDisabled();
            publishStart(replica);
            events.count(TierEvent.TIERING_DISABLED, seen.isTiered ? 1 : 0);
        }
        seen.isTiered = isTiered;
    }

    private void onNewStart(Replica replica, Observation seen) {
        ObservedPartition partition = replica.partition();
        seen.logStart = replica.log().logStartOffset();
        noteDeletedTopics();
        if (!partition.isTopicDeleted() && seen.logStart > partition.retainedFrom()) {
            partition.checkExpired(
                    replica.node(),
                    seen.logStart,
                    latestWallMs,
                    hasCatalogLost() ? clock.wallMs() : Long.MAX_VALUE);
            events.count(TierEvent.RETENTION_APPLIED);
        }
        partition.onLogStart(seen.logStart);
        publishStart(replica);
    }

    private void publishStart(Replica replica) {
        ObservedPartition partition = replica.partition();
        // Retention and disabling can leave a follower with fewer records than its leader.
        durability.discardBefore(durability.of(replica.local()), partition.retainedFrom());
    }

    private void onNewLocalStart(Replica replica, Observation seen) {
        seen.localStart = replica.log().localStartOffset();
        replica.partition().onLocalStart(seen.localStart);
        if (seen.log != null && seen.localStart > Math.max(seen.logEnd, seen.logStart)) {
            events.count(TierEvent.REPLICA_REBUILT);
            seen.needsStateCheck = true;
        }
    }

    /// Checks the epochs and producers once after a log has been opened, moved or rebuilt.
    private void inspectState(Replica replica, Observation seen) {
        PartitionLog log = replica.log();
        if (!log.equals(seen.log)) {
            events.count(TierEvent.REPLICA_MOVED, seen.log == null ? 0 : 1);
            seen.log = log;
            seen.needsStateCheck = true;
        }
        boolean awaitsEpochs =
                mayLackEpochs && log.epochs().epochForOffset(log.logStartOffset()) < 0;
        if (seen.needsStateCheck
                && !awaitsEpochs
                && replica.partition().isPredictable()
                && isAtRest(replica)) {
            seen.needsStateCheck = false;
            ReplicaStateCheck.check(replica.node(), log, replica.partition());
        }
    }

    /// Takes the leader's log as the committed one in each partition that has lost records.
    ///
    /// @throws ViolationException if a follower does not agree with its leader
    void settle() {
        List<Replica> all = replicas();
        for (Replica leader : all) {
            if (leader.local().isLeader() && leader.partition().hasLost()) {
                settle(
                        leader,
                        all.stream()
                                .filter(each -> each.partition().equals(leader.partition()))
                                .toList());
            }
        }
    }

    private static void settle(Replica leader, List<Replica> replicas) {
        for (Replica each : replicas) {
            ViolationException.check(
                    each.log().logStartOffset() >= leader.log().logStartOffset()
                            && each.log().highWatermark() == leader.log().logEndOffset(),
                    ReplicaContents.LOGS_MATCH,
                    "%s does not follow %s",
                    each,
                    leader);
        }
        leader.partition().settleOn(leader.log());
        replicas.forEach(each -> each.partition().onLogStart(each.log().logStartOffset()));
    }

    /// Compares the epochs and producers of all replicas at rest with the committed logs.
    void checkReplicas() {
        for (Replica replica : replicas()) {
            if (isAtRest(replica)) {
                ReplicaStateCheck.check(replica.node(), replica.log(), replica.partition());
            }
        }
    }

    private static void recordCommits(Replica replica) {
        CommittedLog committed = replica.partition().committed;
        ReplicaFiles.scan(
                replica.node().machine.disk(),
                replica.log(),
                committed.endOffset(),
                replica.log().highWatermark(),
                batch -> {
                    ViolationException.check(
                            batch.baseOffset() == committed.endOffset(),
                            ObservedPartition.COMMITTED_READABLE,
                            "%s lacks offset %d, which was never committed before",
                            replica,
                            committed.endOffset());
                    committed.append(batch);
                });
    }

    /// Whether all records of a replica are committed, and no write is in progress.
    private static boolean isAtRest(Replica replica) {
        return replica.log().highWatermark() == replica.log().logEndOffset()
                && !replica.local().whenWritten(() -> {});
    }

    /// Marks the partitions whose topics were deleted.
    void noteDeletedTopics() {
        ClusterImage image = cluster.image();
        for (ObservedPartition partition : partitions.values()) {
            if (partition.id.topic().equals(TierAdmin.RECREATED_TOPIC)
                    && image.topics().partition(partition.id.topicId(), partition.id.partition())
                            == null) {
                partition.onTopicDeleted();
            }
        }
    }
}
