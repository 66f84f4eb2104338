package dev.odradek.broker.simulation.workload.slow;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterState;
import dev.odradek.broker.simulation.node.RequestMemory;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.message.ProduceRequest;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.BooleanSupplier;

/// The invariants about the state of a cluster during a [Slowdown]. [LatencyProbe] checks requests.
public final class IsolationChecks {
    public static final NamedInvariant NO_BROKER_FENCED = NamedInvariant.of("NoBrokerFenced");
    public static final NamedInvariant HEALTHY_REPLICAS_STAY =
            NamedInvariant.of("HealthyReplicasStay");
    public static final NamedInvariant HEALTHY_LOGS_FLUSHED =
            NamedInvariant.of("HealthyLogsFlushed");
    public static final NamedInvariant METADATA_APPLIED = NamedInvariant.of("MetadataApplied");
    public static final NamedInvariant STALLED_DIRECTORY_FAILS =
            NamedInvariant.of("StalledDirectoryFails");
    public static final NamedInvariant NO_NEEDLESS_FAILURE =
            NamedInvariant.of("NoNeedlessDirectoryFailure");
    public static final NamedInvariant REQUEST_MEMORY_RELEASED =
            NamedInvariant.of("RequestMemoryReleased");

    /// `log.dir.failure.timeout.ms`.
    static final long FAILURE_TIMEOUT_MS = 3_000;

    /// The failure timeout, plus the time until a call blocks and the intervals of the watchdog and
    /// the leadership handover.
    private static final long HANDED_OVER_AFTER_MS_MAX = FAILURE_TIMEOUT_MS + 2_500;

    /// Followers withdraw two seconds after leaders, and the next periodic check fails the
    /// directory.
    static final long FAILED_AFTER_MS_MAX = HANDED_OVER_AFTER_MS_MAX + 3_500;

    /// The time after which an append is abandoned.
    private static final long APPEND_MS_MAX = 5_000;

    /// How far background flushes and a broker's image may lag.
    private static final long LAG_MS_MAX = 800;

    private final ClusterState cluster;
    private final List<PartitionHealth> partitions;
    private final Slowdown slowdown;
    private final ArrayDeque<Obligation> obligations = new ArrayDeque<>();

    /// A condition that must hold by a deadline.
    private record Obligation(
            long dueMs,
            BooleanSupplier isMet,
            NamedInvariant invariant,
            Object subject,
            long offset) {}

    IsolationChecks(ClusterState cluster, List<PartitionHealth> partitions, Slowdown slowdown) {
        this.cluster = cluster;
        this.partitions = partitions;
        this.slowdown = slowdown;
    }

    /// @param elapsedMs the time since the slowdown began
    /// @throws ViolationException if an invariant does not hold
    void check(long elapsedMs) {
        ClusterImage image = cluster.image();
        for (ClusterNode node : cluster.nodes()) {
            checkBroker(node, requireNonNull(image.broker(node.id)), elapsedMs);
            checkMemory(node);
            expectProgress(node, image.provenance().offset(), elapsedMs + LAG_MS_MAX);
        }
        for (PartitionHealth each : partitions) {
            PartitionRegistration now =
                    image.topics().partition(each.topicId(), each.partition().partition());
            checkPartition(each, requireNonNull(now), elapsedMs);
        }
        while (!obligations.isEmpty() && obligations.element().dueMs() <= elapsedMs) {
            Obligation due = obligations.remove();
            ViolationException.check(
                    due.isMet().getAsBoolean(),
                    due.invariant(),
                    "%s has not reached offset %d within %d ms",
                    due.subject(),
                    due.offset(),
                    LAG_MS_MAX);
        }
    }

    private void checkBroker(ClusterNode node, BrokerRegistration broker, long elapsedMs) {
        ViolationException.check(
                !broker.fenced(), NO_BROKER_FENCED, "%s is fenced after %d ms", node, elapsedMs);
        Slowdown.Directory slow = slowdown.directory();
        boolean mayFail =
                slow != null
                        && slow.broker() == node.id
                        && slow.isStalled()
                        && elapsedMs >= FAILURE_TIMEOUT_MS
                        && partitions.stream().anyMatch(each -> each.replicas().size() > 1);
        boolean hasFailed = cluster.hasFailedDirectory(node);
        ViolationException.check(
                mayFail || !hasFailed,
                NO_NEEDLESS_FAILURE,
                "a log directory of %s has failed after %d ms",
                node,
                elapsedMs);
        // A slow follower may have left the ISR, and then cannot take over.
        boolean mustFail =
                mayFail
                        && slowdown.follower() == Slowdown.NO_BROKER
                        && elapsedMs >= FAILED_AFTER_MS_MAX;
        ViolationException.check(
                hasFailed || !mustFail,
                STALLED_DIRECTORY_FAILS,
                "the stalled directory of %s is still online after %d ms",
                node,
                elapsedMs);
    }

    private void checkPartition(PartitionHealth before, PartitionRegistration now, long elapsedMs) {
        if (before.hasHealthyLeader()) {
            ViolationException.check(
                    now.leader() == before.leader() && now.isr().containsAll(before.healthy()),
                    HEALTHY_REPLICAS_STAY,
                    "%s has leader %d and ISR %s after %d ms",
                    before,
                    now.leader(),
                    now.isr(),
                    elapsedMs);
        } else if (requireNonNull(slowdown.directory()).isStalled()) {
            boolean hasSuccessor = before.healthy().stream().anyMatch(now.isr()::contains);
            ViolationException.check(
                    elapsedMs < HANDED_OVER_AFTER_MS_MAX
                            || now.leader() != before.leader()
                            || !hasSuccessor,
                    STALLED_DIRECTORY_FAILS,
                    "%s is still led from the stalled directory after %d ms, with ISR %s",
                    before,
                    elapsedMs,
                    now.isr());
        }
    }

    /// A frame must be released after the append, regardless of how long the response waits.
    private void checkMemory(ClusterNode node) {
        for (RequestMemory.Frame frame : node.memory().held()) {
            long diskMs =
                    frame.request() instanceof ProduceRequest produce && isSlow(node, produce)
                            ? APPEND_MS_MAX
                            : 0;
            ViolationException.check(
                    frame.heldMs() <= diskMs + LatencyProbe.RESPONSE_MS_MAX
                            || Exemption.AWAITS_VERIFICATION.appliesIf(
                                    frame.request() instanceof ProduceRequest request
                                            && request.transactionalId() != null
                                            && hasSlowTransactionLog()),
                    REQUEST_MEMORY_RELEASED,
                    "%s has held the frame of a request for %d ms",
                    node,
                    frame.heldMs());
        }
    }

    private boolean hasSlowTransactionLog() {
        return cluster.nodes().stream()
                .anyMatch(node ->
                        node.partitions().stream()
                                .filter(each ->
                                        each.topicPartition()
                                                .topic()
                                                .equals(InternalTopics.TRANSACTION_STATE))
                                .anyMatch(each ->
                                        node.id == slowdown.follower()
                                                || slowdown.affects(node.id, each)));
    }

    /// Whether the request's only batch is for the slow directory.
    private boolean isSlow(ClusterNode node, ProduceRequest request) {
        ProduceRequest.TopicProduceData topic = request.topicData().getFirst();
        int index = topic.partitionData().getFirst().index();
        return node.partitions().stream()
                .filter(each ->
                        each.topicId().equals(topic.topicId())
                                || each.topicPartition().topic().equals(topic.name()))
                .filter(each -> each.topicPartition().partition() == index)
                .anyMatch(each -> slowdown.affects(node.id, each));
    }

    private void expectProgress(ClusterNode node, long metadataOffset, long dueMs) {
        obligations.add(
                new Obligation(
                        dueMs,
                        () -> node.image().provenance().offset() >= metadataOffset,
                        METADATA_APPLIED,
                        node,
                        metadataOffset));
        for (Partition replica : node.partitions()) {
            long end = replica.log().logEndOffset();
            if (end > replica.log().recoveryPoint() && !slowdown.affects(node.id, replica)) {
                obligations.add(
                        new Obligation(
                                dueMs,
                                // A follower of a new leader may have truncated meanwhile.
                                () ->
                                        replica.log().recoveryPoint()
                                                >= Math.min(end, replica.log().logEndOffset()),
                                HEALTHY_LOGS_FLUSHED,
                                node + ":" + replica.log().directory(),
                                end));
            }
        }
    }
}
