package dev.odradek.broker.simulation.workload.balancer;

import dev.odradek.broker.partition.Leadership;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.cluster.EventCounts;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.Fleet;
import dev.odradek.broker.simulation.node.MatchingReplicas;
import dev.odradek.log.PartitionLog;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.SimProcess;
import dev.odradek.sim.ViolationException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Charges each fetch of an added replica's backlog to the sender and the receiver, and checks
/// their rates. The backlog is what the leader had when the copy began.
public final class PaceCheck {
    public static final NamedInvariant MOVES_ARE_PACED = NamedInvariant.of("MovesArePaced");

    // A broker makes up for delays of this length.
    private static final long BURST_MS = 100;
    // The writes during a shorter interruption of a copy still raise its pace.
    private static final long INTERRUPTION_MS_MAX = 15_000;

    private final Fleet fleet;
    private final MatchingReplicas joining =
            new MatchingReplicas((node, replica) -> isJoining(node, replica, node.id));
    private final EventCounts events;
    private final Map<Partition, Copy> copies = new LinkedHashMap<>();
    private final Map<Partition, Copy> lastInspected = new HashMap<>();
    private final Map<Limit, Account> accounts = new HashMap<>();

    /// A restart or another rate starts a new account.
    private record Limit(SimProcess process, boolean isSender, long bytesPerSecond) {}

    private static final class Account {
        double debtBytes;
        // Earned by the writes to the copied partitions.
        double creditBytes;
        long chargedMs;
        // Each replica may have one response in flight.
        long replicasMax;
        long responseBytesMax;
    }

    /// The state of a log after the previous step.
    private record Position(long endOffset, long highWatermark, long sizeBytes) {
        static Position of(Partition replica) {
            PartitionLog log = replica.log();
            return new Position(log.logEndOffset(), log.highWatermark(), log.sizeBytes());
        }
    }

    public PaceCheck(Fleet fleet, EventCounts events) {
        this.fleet = fleet;
        this.events = events;
    }

    /// Must be called after each step.
    public void inspect(long nowMs) {
        copies.values().removeIf(Copy::hasEnded);
        copies.values().forEach(copy -> copy.inspect(nowMs));
        for (ClusterNode node : fleet.all()) {
            for (Partition replica : joining.on(node)) {
                if (!copies.containsKey(replica)) {
                    follow(node, replica, nowMs);
                }
            }
        }
    }

    private static boolean isJoining(ClusterNode host, Partition local, int brokerId) {
        return local.isAdding(brokerId)
                && host.image()
                                .topics()
                                .partition(local.topicId(), local.topicPartition().partition())
                        instanceof PartitionRegistration known
                && known.isJoining(brokerId);
    }

    private void follow(ClusterNode receiver, Partition replica, long nowMs) {
        if (replica.leadership().leaderId() == PartitionRegistration.NO_LEADER) {
            return;
        }
        ClusterNode sender = fleet.node(replica.leadership().leaderId());
        for (Partition source : sender.partitions()) {
            if (source.topicId().equals(replica.topicId())
                    && source.topicPartition().equals(replica.topicPartition())) {
                var copy = new Copy(sender, source, receiver, replica);
                if (lastInspected.get(replica) instanceof Copy earlier
                        && nowMs - earlier.inspectedMs < INTERRUPTION_MS_MAX) {
                    copy.resume(earlier);
                }
                copies.put(replica, copy);
            }
        }
    }

    /// Returns null while the broker paces nothing.
    private static @Nullable Limit limit(ClusterNode node, boolean isSender) {
        RequestedBalance settings = RequestedBalance.of(node.image());
        return settings.acts()
                ? new Limit(node.machine.process(), isSender, settings.bytesPerSecond())
                : null;
    }

    private void credit(ClusterNode node, boolean isSender, double sizeBytes) {
        if (sizeBytes > 0 && limit(node, isSender) instanceof Limit limit) {
            accounts.computeIfAbsent(limit, _ -> new Account()).creditBytes += sizeBytes;
        }
    }

    private void charge(ClusterNode node, boolean isSender, long sizeBytes, long nowMs) {
        if (!(limit(node, isSender) instanceof Limit limit)) {
            return;
        }
        Account account = accounts.computeIfAbsent(limit, _ -> new Account());
        double bytesPerMs = limit.bytesPerSecond / 1000.0;
        account.debtBytes =
                Math.max(0, account.debtBytes - bytesPerMs * (nowMs - account.chargedMs))
                        + sizeBytes;
        account.chargedMs = nowMs;
        account.responseBytesMax = Math.max(account.responseBytesMax, sizeBytes);
        account.replicasMax =
                Math.max(
                        account.replicasMax,
                        copies.values().stream()
                                .filter(copy -> node.equals(isSender ? copy.sender : copy.receiver))
                                .count());
        events.count(BalancerEvent.COPY_PACED);
        double excessBytes =
                Math.max(
                        0,
                        account.debtBytes
                                - bytesPerMs * BURST_MS
                                - (account.replicasMax + 1) * account.responseBytesMax);
        ViolationException.check(
                excessBytes <= account.creditBytes,
                MOVES_ARE_PACED,
                "%s has %s %.0f bytes more than %d bytes per second allow, for up to %d replicas",
                node,
                isSender ? "sent" : "fetched",
                account.debtBytes,
                limit.bytesPerSecond,
                account.replicasMax);
        account.creditBytes -= excessBytes;
        account.debtBytes -= excessBytes;
    }

    /// A replica that is being copied from one leader.
    private final class Copy {
        final ClusterNode sender;
        final ClusterNode receiver;
        private final Partition source;
        private final Partition replica;
        private final long backlogEnd;
        private Position sent;
        private Position received;
        private long creditedOffset;
        private long inspectedMs;
        private double bytesPerOffsetMax;
        private boolean hasReachedHighWatermark;

        Copy(ClusterNode sender, Partition source, ClusterNode receiver, Partition replica) {
            this.sender = sender;
            this.source = source;
            this.receiver = receiver;
            this.replica = replica;
            this.sent = Position.of(source);
            this.received = Position.of(replica);
            this.backlogEnd = sent.endOffset;
            this.creditedOffset = sent.highWatermark;
        }

        void resume(Copy earlier) {
            creditedOffset = Math.min(creditedOffset, earlier.creditedOffset);
            if (source.equals(earlier.source)) {
                sent = new Position(sent.endOffset, sent.highWatermark, earlier.sent.sizeBytes);
            }
        }

        boolean hasEnded() {
            return !(source.leadership() instanceof Leadership.Leading)
                    || source.leadership().epoch() != replica.leadership().epoch()
                    || !isJoining(sender, source, receiver.id)
                    || !isJoining(receiver, replica, receiver.id)
                    || !sender.partitions().contains(source)
                    || !receiver.partitions().contains(replica);
        }

        void inspect(long nowMs) {
            Position leader = Position.of(source);
            Position follower = Position.of(replica);
            hasReachedHighWatermark |= received.endOffset >= sent.highWatermark;
            long offsets = follower.endOffset - received.endOffset;
            long sizeBytes = offsets > 0 ? follower.sizeBytes - received.sizeBytes : 0;
            credit(sender, true, leader.sizeBytes - sent.sizeBytes);
            if (sizeBytes > 0) {
                // A follower estimates the writes from the high watermark.
                bytesPerOffsetMax = Math.max(bytesPerOffsetMax, (double) sizeBytes / offsets);
                credit(
                        receiver,
                        false,
                        (leader.highWatermark - creditedOffset) * bytesPerOffsetMax);
                creditedOffset = leader.highWatermark;
            }
            if (sizeBytes > 0 && received.endOffset < backlogEnd) {
                charge(sender, true, sizeBytes, nowMs);
                if (!Exemption.FETCH_ABOVE_HIGH_WATERMARK.appliesIf(hasReachedHighWatermark)) {
                    charge(receiver, false, sizeBytes, nowMs);
                }
            }
            sent = leader;
            received = follower;
            inspectedMs = nowMs;
            lastInspected.put(replica, this);
        }
    }
}
