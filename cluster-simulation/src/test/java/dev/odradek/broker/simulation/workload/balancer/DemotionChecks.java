package dev.odradek.broker.simulation.workload.balancer;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.simulation.cluster.EventCounts;
import dev.odradek.broker.simulation.node.Replicas;
import dev.odradek.broker.simulation.workload.balancer.MetadataTail.Change;
import dev.odradek.broker.simulation.workload.balancer.MetadataTail.Epoch;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.metadata.PartitionRecord;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Checks the leader changes that only the balancer makes.
public final class DemotionChecks {
    public static final NamedInvariant ONLY_SLOW_BROKERS_DEMOTED =
            NamedInvariant.of("OnlySlowBrokersDemoted");
    public static final NamedInvariant SLOW_BROKER_LEADS_NOTHING =
            NamedInvariant.of("SlowBrokerLeadsNothing");

    private static final long SLOW_AFTER_MS = 30_000;
    // Allows for the first reports, and for a repeated scan of the broker's partitions.
    private static final long DEMOTED_AFTER_MS = 50_000;
    private static final long SCAN_GAP_MS_MAX = 12_000;

    private final BalancerPlan plan;
    private final EventCounts events;
    // For the partitions that had to be placed on the slow broker, the time of its next scan.
    private final Map<TopicPartition, Long> scannedByMs = new HashMap<>();
    // The time since which the same controller has been acting without a pause, if it is.
    private long actingSinceMs = Long.MAX_VALUE;
    private @Nullable Epoch epoch;
    private boolean isDemoted;
    private boolean hasRecovered;

    public DemotionChecks(BalancerPlan plan, EventCounts events) {
        this.plan = plan;
        this.events = events;
    }

    void onChange(Change change) {
        boolean acts = RequestedBalance.of(change.after()).acts();
        if (!acts || !change.epoch().equals(epoch)) {
            epoch = change.epoch();
            actingSinceMs = Long.MAX_VALUE;
            isDemoted = false;
        }
        if (acts) {
            actingSinceMs = Math.min(actingSinceMs, change.latestMs());
        }
    }

    void onNewPartition(PartitionRecord record, BrokerStates states) {
        long others =
                states.ids().stream()
                        .filter(id -> id != plan.slowBroker() && states.isUsable(id))
                        .count();
        if (others < record.replicas().size()) {
            String topic = requireNonNull(states.image().topics().topic(record.topicId())).name();
            scannedByMs.put(
                    new TopicPartition(topic, record.partitionId()),
                    states.nowMs() + SCAN_GAP_MS_MAX);
        }
    }

    /// Kafka replaces a leader only with the preferred one, or if it leaves the ISR.
    public void onPartitionChange(
            TopicPartition partition,
            PartitionRegistration before,
            PartitionRegistration after,
            BrokerStates states) {
        // Without ELR, the last member stays in the ISR of a partition that goes offline.
        if (after.leader() == before.leader()
                || !after.hasLeader()
                || !after.isr().contains(before.leader())) {
            return;
        }
        String change =
                "the leader of %s changes from %s to %s with %s"
                        .formatted(partition, before, after, states);
        ViolationException.check(
                !isDemoted || hasRecovered || after.leader() != plan.slowBroker(),
                SLOW_BROKER_LEADS_NOTHING,
                "%s",
                change);
        if (after.leader() == after.preferredLeader()) {
            return;
        }
        ViolationException.check(states.settings().acts(), MoveChecks.OFF_MEANS_OFF, "%s", change);
        ViolationException.check(
                after.isr().containsAll(before.isr())
                        || after.replicas().size() != before.replicas().size(),
                MoveChecks.MOVES_KEEP_COPIES,
                "%s",
                change);
        if (states.isDrained(before.leader())) {
            return;
        }
        events.count(
                plan.hasSlowBroker()
                        ? BalancerEvent.SLOW_BROKER_DEMOTED
                        : BalancerEvent.STALLED_LEADER_REPLACED);
        if (plan.hasSlowBroker()) {
            ViolationException.check(
                    before.leader() == plan.slowBroker() && states.nowMs() >= SLOW_AFTER_MS,
                    ONLY_SLOW_BROKERS_DEMOTED,
                    "%s",
                    change);
            isDemoted = true;
        }
    }

    /// Checks that the slow broker, if there is one, has been demoted by the end of the faults.
    void onFaultsEnded(BrokerStates states) {
        hasRecovered = true;
        if (!plan.hasSlowBroker() || states.nowMs() - DEMOTED_AFTER_MS < actingSinceMs) {
            return;
        }
        Replicas.of(states.image())
                .forEach((name, partition) ->
                        ViolationException.check(
                                partition.leader() != plan.slowBroker()
                                        || partition.isr().size() == 1
                                        || Exemption.SLOW_LEADER_OF_NEW_PARTITION.appliesIf(
                                                states.nowMs()
                                                        < scannedByMs.getOrDefault(name, 0L)),
                                SLOW_BROKER_LEADS_NOTHING,
                                "the slow broker still leads %s: %s with %s",
                                name,
                                partition,
                                states));
    }
}
