package dev.odradek.broker.balancer;

import dev.odradek.balance.RunningDirectoryMove;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.TaskExecutor;
import dev.odradek.broker.metadata.HeartbeatExtension;
import dev.odradek.controller.balance.directory.DirectoryMoveOrder;
import dev.odradek.controller.balance.directory.DirectoryMoveReport;
import dev.odradek.controller.balance.directory.DirectoryMoveReport.Outcome;
import dev.odradek.controller.balance.directory.DirectoryMoveTag;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Starts the replica moves between log directories that the balancer orders in heartbeat
/// responses, and reports all running moves in heartbeats.
@OwnedBy("the lifecycle queue")
final class OrderedMoves implements HeartbeatExtension {
    private final int brokerId;
    private final LogDirectories logs;
    private final Supplier<ClusterImage> image;
    private final BooleanSupplier isBalancerOn;
    private final TaskExecutor queue;
    private final TaskExecutor worker;
    private final Set<DirectoryMoveOrder> starting = new HashSet<>();
    // An order is executed once, however often it is repeated, so that an operator who cancels the
    // move is not overruled.
    private final Map<DirectoryMoveOrder, ErrorCode> outcomes = new LinkedHashMap<>();
    private final Set<DirectoryMoveOrder> started = new HashSet<>();
    // The controller repeats an order until it has the outcome. The worker reads this too.
    private volatile List<DirectoryMoveOrder> orders = List.of();

    /// @param queue the lifecycle queue
    /// @param worker starts the moves, which creates files
    OrderedMoves(
            int brokerId,
            LogDirectories logs,
            Supplier<ClusterImage> image,
            BooleanSupplier isBalancerOn,
            TaskExecutor queue,
            TaskExecutor worker) {
        this.brokerId = brokerId;
        this.logs = logs;
        this.image = image;
        this.isBalancerOn = isBalancerOn;
        this.queue = queue;
        this.worker = worker;
    }

    @Override
    public byte @Nullable [] requestField() {
        // The controller takes an ordered move that is no longer reported for a canceled one.
        if (!isBalancerOn.getAsBoolean() && started.isEmpty() && outcomes.isEmpty()) {
            return null;
        }
        List<Outcome> processed = new ArrayList<>();
        outcomes.forEach((order, error) -> processed.add(new Outcome(order, error)));
        return DirectoryMoveTag.writeReport(new DirectoryMoveReport(running(), processed));
    }

    private List<RunningDirectoryMove> running() {
        List<RunningDirectoryMove> running = new ArrayList<>();
        Set<DirectoryMoveOrder> moves = new HashSet<>();
        for (PartitionLog future : logs.futures()) {
            PartitionLog source = logs.get(future.topicPartition());
            Uuid from = source == null ? null : logs.directoryIdOf(source);
            Uuid to = logs.directoryIdOf(future);
            if (source != null && from != null && to != null) {
                var partition =
                        new PartitionId(source.topicId(), source.topicPartition().partition());
                var move = new DirectoryMoveOrder(partition, from, to);
                moves.add(move);
                running.add(
                        new RunningDirectoryMove(
                                partition,
                                brokerId,
                                from,
                                to,
                                started.contains(move) || starting.contains(move),
                                Math.max(0, source.sizeBytes() - future.sizeBytes())));
            }
        }
        started.retainAll(moves);
        return running.stream()
                .sorted(Comparator.comparing(RunningDirectoryMove::partition))
                .limit(DirectoryMoveTag.ENTRIES_MAX)
                .toList();
    }

    @Override
    public void onResponse(byte @Nullable [] field) {
        orders = DirectoryMoveTag.readOrders(field);
        outcomes.keySet().retainAll(orders);
        for (DirectoryMoveOrder order : orders) {
            if (!outcomes.containsKey(order) && starting.add(order)) {
                worker.tryExecute(() -> execute(order));
            }
        }
    }

    /// Runs on the worker.
    private void execute(DirectoryMoveOrder order) {
        ErrorCode error = ErrorCode.UNKNOWN_SERVER_ERROR;
        try {
            // The controller may have withdrawn an order that has waited behind a stalled disk.
            error = orders.contains(order) ? start(order) : ErrorCode.NONE;
        } finally {
            ErrorCode outcome = error;
            queue.tryExecute(() -> onExecuted(order, outcome));
        }
    }

    private ErrorCode start(DirectoryMoveOrder order) {
        TopicImage topic = image.get().topics().topic(order.partition().topicId());
        if (topic == null) {
            return ErrorCode.NONE;
        }
        PartitionLog source =
                logs.get(new TopicPartition(topic.name(), order.partition().partition()));
        if (source == null
                || !source.topicId().equals(topic.id())
                || !order.from().equals(logs.directoryIdOf(source))) {
            return ErrorCode.NONE;
        }
        for (Path path : logs.paths()) {
            if (order.to().equals(logs.directoryId(path))) {
                return logs.moves().moveUnlessMoving(source, path.toAbsolutePath().toString());
            }
        }
        return ErrorCode.LOG_DIR_NOT_FOUND;
    }

    private void onExecuted(DirectoryMoveOrder order, ErrorCode error) {
        starting.remove(order);
        outcomes.put(order, error);
        if (error == ErrorCode.NONE) {
            started.add(order);
        }
    }
}
