package dev.odradek.controller.balance.directory;

import dev.odradek.balance.Goal;
import dev.odradek.balance.Move;
import dev.odradek.balance.Obstacle;
import dev.odradek.balance.RunningDirectoryMove;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.controller.balance.directory.DirectoryMoveReport.Outcome;
import dev.odradek.controller.broker.HeartbeatHandler;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Orders brokers to move replicas between their log directories, and tracks all such moves.
///
/// An order is repeated in each heartbeat response until the broker reports its outcome. Each
/// heartbeat lists the moves that are running on the broker, so a new controller needs no stored
/// state. An order that was lost with the previous controller is planned again.
@OwnedBy("the controller's queue")
public final class DirectoryMoveOrders implements HeartbeatHandler {
    /// How long a broker gets no orders after one has failed.
    static final long BACKOFF_MS = 60_000;

    /// How long a replica gets no orders after its move was canceled.
    static final long HOLD_MS = 10 * 60_000;

    private final SortedMap<Integer, BrokerMoves> brokers = new TreeMap<>();

    private record Failure(ErrorCode error, long sinceMs) {}

    private static final class BrokerMoves {
        final SortedMap<PartitionId, DirectoryMoveOrder> pending = new TreeMap<>();
        final SortedMap<PartitionId, Long> canceledMs = new TreeMap<>();
        List<RunningDirectoryMove> reported = List.of();
        @Nullable Failure failure;

        boolean isMoving(PartitionId partition) {
            return pending.containsKey(partition) || isReported(partition);
        }

        boolean isReported(PartitionId partition) {
            return reported.stream().anyMatch(move -> move.partition().equals(partition));
        }

        /// Detects the ordered moves that have ended or changed without reaching their directory.
        void findCanceled(ClusterImage image, List<RunningDirectoryMove> running, long nowMs) {
            canceledMs.values().removeIf(sinceMs -> nowMs - sinceMs >= HOLD_MS);
            for (RunningDirectoryMove move : reported) {
                PartitionId id = move.partition();
                if (move.isOrdered()
                        && running.stream()
                                .noneMatch(each -> each.isOrdered() && each.partition().equals(id))
                        && isInSource(image, move)) {
                    canceledMs.put(id, nowMs);
                }
            }
        }

        private static boolean isInSource(ClusterImage image, RunningDirectoryMove move) {
            PartitionRegistration partition = image.topics().partition(move.partition());
            return partition != null && move.from().equals(partition.directory(move.brokerId()));
        }

        @Nullable ErrorCode recentError(long nowMs) {
            return failure != null && nowMs - failure.sinceMs() < BACKOFF_MS
                    ? failure.error()
                    : null;
        }
    }

    /// Orders a move.
    ///
    /// @return false if the replica is already moving, its move was recently canceled, or the
    ///   broker has recently failed to start a move
    public boolean start(PartitionId partition, Move.Directory move, long nowMs) {
        BrokerMoves broker = brokers.computeIfAbsent(move.brokerId(), _ -> new BrokerMoves());
        if (broker.isMoving(partition)
                || broker.canceledMs.containsKey(partition)
                || broker.recentError(nowMs) != null) {
            return false;
        }
        broker.pending.put(partition, new DirectoryMoveOrder(partition, move.from(), move.to()));
        return true;
    }

    @Override
    public byte @Nullable [] onHeartbeat(
            ClusterImage image,
            BrokerHeartbeatRequest request,
            byte @Nullable [] field,
            long nowMs) {
        int brokerId = request.brokerId();
        DirectoryMoveReport report = DirectoryMoveTag.readReport(brokerId, field);
        return DirectoryMoveTag.writeOrders(onReport(image, brokerId, report, nowMs));
    }

    private List<DirectoryMoveOrder> onReport(
            ClusterImage image, int brokerId, DirectoryMoveReport report, long nowMs) {
        if (report.equals(DirectoryMoveReport.EMPTY) && !brokers.containsKey(brokerId)) {
            return List.of();
        }
        BrokerMoves broker = brokers.computeIfAbsent(brokerId, _ -> new BrokerMoves());
        broker.findCanceled(image, report.running(), nowMs);
        broker.reported = report.running();
        for (Outcome outcome : report.outcomes()) {
            boolean wasPending =
                    broker.pending.remove(outcome.order().partition(), outcome.order());
            if (wasPending && outcome.error() != ErrorCode.NONE) {
                broker.failure = new Failure(outcome.error(), nowMs);
            }
        }
        return List.copyOf(broker.pending.values());
    }

    /// Returns the moves that are ordered or running, including those of operators. Brokers that
    /// are fenced or unregistered in `image` are forgotten first, because they report nothing.
    public List<RunningDirectoryMove> running(ClusterImage image) {
        brokers.keySet()
                .removeIf(id -> {
                    BrokerRegistration broker = image.broker(id);
                    return broker == null || broker.fenced();
                });
        List<RunningDirectoryMove> running = new ArrayList<>();
        brokers.forEach((id, broker) -> {
            running.addAll(broker.reported);
            for (DirectoryMoveOrder order : broker.pending.values()) {
                if (!broker.isReported(order.partition())) {
                    running.add(
                            new RunningDirectoryMove(
                                    order.partition(), id, order.from(), order.to(), true, -1));
                }
            }
        });
        return List.copyOf(running);
    }

    /// Returns an obstacle for each broker that has recently failed to start a move, or whose moves
    /// were canceled.
    public List<Obstacle> obstacles(long nowMs) {
        List<Obstacle> obstacles = new ArrayList<>();
        brokers.forEach((id, broker) -> {
            ErrorCode error = broker.recentError(nowMs);
            if (error != null) {
                String explanation =
                        "Broker %s failed to start a replica move between its log directories: %s."
                                + " Check that none of them is offline, stalled or cordoned, and"
                                + " that the topic name is shorter than 210 characters. The move is"
                                + " retried every minute.";
                obstacles.add(
                        new Obstacle(Goal.DISKS, id, 1, true, explanation.formatted(id, error)));
            }
            if (!broker.canceledMs.isEmpty()) {
                String explanation =
                        "Replica moves between the log directories of broker %s were canceled."
                                + " These replicas stay in place for 10 minutes.";
                obstacles.add(
                        new Obstacle(
                                Goal.DISKS,
                                id,
                                broker.canceledMs.size(),
                                false,
                                explanation.formatted(id)));
            }
        });
        return List.copyOf(obstacles);
    }

    /// Withdraws the orders that no broker has confirmed yet. Moves that have started continue.
    /// Called when the balancer stops acting.
    public void withdraw() {
        brokers.values().forEach(broker -> broker.pending.clear());
    }

    /// Forgets everything. Called when this controller stops being the active one.
    public void clear() {
        brokers.clear();
    }
}
