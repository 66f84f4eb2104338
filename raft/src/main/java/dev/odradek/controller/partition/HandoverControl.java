package dev.odradek.controller.partition;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.controller.broker.HeartbeatHandler;
import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.decision.Decision;
import dev.odradek.controller.decision.Handovers;
import dev.odradek.controller.decision.PartitionChange;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The controller's side of planned leader changes.
///
/// ```
///  controller                                   leader
///  heartbeat response, or a reassignment  --->  delays acks=1 responses until the ISR has the records
///  elects, or completes the reassignment  <---  AlterPartition with the tag HANDOVER
/// ```
///
/// A Kafka leader does not cooperate, so it is replaced at once, with one exception. Below
/// `min.insync.replicas` its high watermark stalls, and it admits a follower to the ISR at that
/// offset, however many `acks=1` records follow. The partition then *settles* for
/// `replica.lag.time.max.ms`, in which the leader removes the follower again unless it catches up.
///
/// Nothing is stored. A new controller finds waiting reassignments in the metadata, and leaves
/// deferred elections and demotions to the next leader rebalance and to the balancer.
@OwnedBy("the controller's queue")
public final class HandoverControl implements Handovers, HeartbeatHandler {
    private static final Logger LOG = LoggerFactory.getLogger(HandoverControl.class);
    private static final long REVIEW_INTERVAL_MS = 1_000;
    private static final long POLL_MS = 20;
    private static final int PARTITIONS_PER_HEARTBEAT = 10_000;
    private static final long NO_DEADLINE = Long.MAX_VALUE;

    private record Election(int leader, int successor, boolean isUrgent, Condition condition) {
        boolean isWanted(ClusterView view, PartitionRegistration partition) {
            return partition.leader() == leader
                    && partition.preferredLeader() == successor
                    && partition.isr().contains(successor)
                    && condition.test(view, partition);
        }
    }

    private record Demotion(int leader, long deadlineMs, Condition condition) {
        boolean isWanted(ClusterView view, @Nullable PartitionRegistration partition) {
            return partition != null
                    && partition.leader() == leader
                    && condition.test(view, partition);
        }
    }

    private final TaskQueue queue;
    private final Clock clock;
    private final Supplier<ClusterView> newest;
    private final Consumer<Decision<?>> append;
    // By broker ID. A broker has no entry until its first heartbeat to this controller.
    private final Map<Integer, Boolean> cooperates = new HashMap<>();
    private final Map<PartitionId, Long> settlingUntilMs = new HashMap<>();
    private final Map<PartitionId, Election> elections = new TreeMap<>();
    // A partition can await both, and either can become obsolete first.
    private final Map<PartitionId, Demotion> demotions = new TreeMap<>();
    // The partition epoch in which a ready leader was left in place, and so has ended its hold.
    private final Map<PartitionId, Integer> declinedEpochs = new HashMap<>();
    private long nextReviewMs = Long.MIN_VALUE;

    /// @param newest supplies the state that includes all appended records
    /// @param append appends the records of a decision, unless leadership is lost
    public HandoverControl(
            TaskQueue queue,
            Clock clock,
            Supplier<ClusterView> newest,
            Consumer<Decision<?>> append) {
        this.queue = queue;
        this.clock = clock;
        this.newest = newest;
        this.append = append;
    }

    /// Starts afresh, because this controller has become active.
    public void activate() {
        cooperates.clear();
        elections.clear();
        demotions.clear();
        settlingUntilMs.clear();
        ClusterView view = newest.get();
        waitingReassignments(view).forEach(id -> settle(view, id));
    }

    @Override
    public boolean mustWait(PartitionId id, int leader) {
        return mayCooperate(leader) || settlingUntilMs.containsKey(id);
    }

    /// Whether the broker prepares for leader changes, or has not sent this controller a heartbeat
    /// yet.
    boolean mayCooperate(int brokerId) {
        return cooperates.getOrDefault(brokerId, true);
    }

    /// Whether the broker is known to prepare for leader changes.
    private boolean cooperates(int brokerId) {
        return cooperates.getOrDefault(brokerId, false);
    }

    @Override
    public boolean deferElection(
            PartitionId id, PartitionRegistration partition, Condition condition) {
        return defer(id, partition, false, condition);
    }

    /// Like [#deferElection], for a caller that elects at a deadline of its own.
    boolean deferRequestedElection(PartitionId id, PartitionRegistration partition) {
        return defer(id, partition, true, (_, _) -> true);
    }

    private boolean defer(
            PartitionId id,
            PartitionRegistration partition,
            boolean isUrgent,
            Condition condition) {
        int successor = partition.preferredLeader();
        boolean defers =
                partition.hasLeader()
                        && partition.leader() != successor
                        && partition.isr().contains(successor)
                        && mustWait(id, partition.leader());
        if (defers) {
            elections.merge(
                    id,
                    new Election(partition.leader(), successor, isUrgent, condition),
                    (earlier, later) ->
                            earlier.isUrgent()
                                            && !isUrgent
                                            && earlier.isWanted(newest.get(), partition)
                                    ? earlier
                                    : later);
        }
        return defers;
    }

    @Override
    public boolean deferDemotion(
            PartitionId id, int leader, boolean isUrgent, Condition condition) {
        long nowMs = clock.monotonicMs();
        long deadlineMs = isUrgent ? nowMs + URGENT_WAIT_MS_MAX : NO_DEADLINE;
        Demotion earlier = demotions.remove(id);
        if (isUrgent && earlier != null && earlier.leader() == leader) {
            deadlineMs = Math.min(deadlineMs, earlier.deadlineMs());
        }
        boolean defers = nowMs < deadlineMs && mustWait(id, leader);
        if (defers) {
            demotions.put(id, new Demotion(leader, deadlineMs, condition));
        }
        return defers;
    }

    /// Runs `task` once none of these partitions has a deferred election, or after `timeoutMs`. It
    /// receives the remaining time.
    void whenElected(Set<PartitionId> partitions, long timeoutMs, LongConsumer task) {
        if (timeoutMs <= 0 || partitions.stream().noneMatch(elections::containsKey)) {
            task.accept(timeoutMs);
        } else {
            queue.schedule(POLL_MS, () -> whenElected(partitions, timeoutMs - POLL_MS, task));
        }
    }

    /// Adds the leader change, if any is planned, to the ISR change of a leader that is ready.
    void onReady(
            ClusterView view,
            PartitionId id,
            PartitionRegistration partition,
            PartitionChange change) {
        change.handovers(IMMEDIATE);
        Election election = elections.remove(id);
        Demotion demotion = demotions.remove(id);
        if (election != null && election.isWanted(view, partition)) {
            change.election(PartitionChange.Election.PREFERRED);
        } else if (demotion != null && demotion.isWanted(view, partition)) {
            change.election(PartitionChange.Election.FITTEST);
        }
    }

    /// Notes that the proposal of a ready leader has changed nothing.
    void onDeclined(PartitionId id, PartitionRegistration partition) {
        declinedEpochs.put(id, partition.partitionEpoch());
    }

    /// Whether an election is planned, but the proposal of a ready leader could be a delayed
    /// duplicate of a declined one.
    boolean needsNewProposal(PartitionId id, PartitionRegistration partition) {
        return (elections.containsKey(id) || demotions.containsKey(id))
                && wasDeclined(id, partition);
    }

    private boolean wasDeclined(PartitionId id, @Nullable PartitionRegistration partition) {
        return partition != null
                && Objects.equals(declinedEpochs.get(id), partition.partitionEpoch());
    }

    /// Called before the leader's proposal to add replicas to the ISR is applied.
    void onIsrExpansion(
            ClusterView view, TopicImage topic, int index, PartitionRegistration partition) {
        if (cooperates(partition.leader())
                || partition.isr().size() >= partition.effectiveMinIsr(view.minIsr(topic))) {
            return;
        }
        settle(view, new PartitionId(topic.id(), index));
        if (partition.removingReplicas().contains(partition.leader())) {
            LOG.info(
                    "The reassignment of {}-{} waits {} ms before it removes the leader: broker {} expanded an ISR below min.insync.replicas, so the new replica may still lack records written with acks=1",
                    topic.name(),
                    index,
                    view.configs().replicaLagMsMax(),
                    partition.leader());
        }
    }

    private void settle(ClusterView view, PartitionId id) {
        long nowMs = clock.monotonicMs();
        settlingUntilMs.put(
                id, nowMs + Math.min(view.configs().replicaLagMsMax(), Integer.MAX_VALUE));
    }

    @Override
    public byte @Nullable [] onHeartbeat(
            ClusterImage image,
            BrokerHeartbeatRequest request,
            byte @Nullable [] field,
            long nowMs) {
        boolean isFirst = cooperates.put(request.brokerId(), field != null) == null;
        if (isFirst || nowMs >= nextReviewMs) {
            nextReviewMs = nowMs + REVIEW_INTERVAL_MS;
            queue.tryExecute(this::review);
        }
        if (field == null || (elections.isEmpty() && demotions.isEmpty())) {
            return null;
        }
        return HandoverTag.write(requestsFor(request.brokerId()));
    }

    private List<HandoverTag.Request> requestsFor(int leader) {
        var demoted =
                demotions.entrySet().stream()
                        .filter(each -> each.getValue().leader() == leader)
                        .map(each ->
                                new HandoverTag.Request(
                                        each.getKey(),
                                        each.getValue().deadlineMs() != NO_DEADLINE));
        var elected =
                elections.entrySet().stream()
                        .filter(each -> each.getValue().leader() == leader)
                        .map(each ->
                                new HandoverTag.Request(each.getKey(), each.getValue().isUrgent()));
        return Stream.concat(demoted, elected).limit(PARTITIONS_PER_HEARTBEAT).toList();
    }

    /// Drops obsolete elections, and makes the leader changes that no longer have to wait.
    private void review() {
        ClusterView view = newest.get();
        long nowMs = clock.monotonicMs();
        settlingUntilMs.values().removeIf(untilMs -> untilMs <= nowMs);
        declinedEpochs
                .keySet()
                .removeIf(id -> !wasDeclined(id, view.image().topics().partition(id)));
        elections
                .entrySet()
                .removeIf(each -> {
                    PartitionId id = each.getKey();
                    var partition = view.image().topics().partition(id);
                    return partition == null || !each.getValue().isWanted(view, partition);
                });
        demotions
                .entrySet()
                .removeIf(each ->
                        !each.getValue()
                                .isWanted(view, view.image().topics().partition(each.getKey())));
        var waiting = waitingReassignments(view);
        waiting.addAll(elections.keySet());
        var records = new ArrayList<VersionedRecord>();
        for (PartitionId id : waiting) {
            TopicImage topic = Objects.requireNonNull(view.image().topics().topic(id.topicId()));
            PartitionRegistration partition =
                    Objects.requireNonNull(topic.partition(id.partition()));
            if (records.size() < PartitionControl.ELECTIONS_MAX
                    && !mustWait(id, partition.leader())) {
                PartitionChange change = view.change(topic, id.partition(), partition);
                onReady(view, id, partition, change);
                change.record().ifPresent(records::add);
            }
        }
        if (!records.isEmpty()) {
            append.accept(Decision.of(records, true));
        }
    }

    private static Set<PartitionId> waitingReassignments(ClusterView view) {
        var waiting = new TreeSet<PartitionId>();
        for (var topicId : view.index().leaderLeaving()) {
            TopicImage topic = Objects.requireNonNull(view.image().topics().topic(topicId));
            topic.partitions()
                    .forEach((index, partition) -> {
                        if (partition.mayRemoveLeader(partition.isr())) {
                            waiting.add(new PartitionId(topicId, index));
                        }
                    });
        }
        return waiting;
    }
}
