package dev.odradek.broker.balancer;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.metadata.BrokerLifecycle;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.metadata.BalancerMode;
import dev.odradek.wire.PrivateTag;

/// Runs [OrderedMoves] on a broker.
public final class OrderedMovesPart implements NodePart {
    private final WorkerPool worker;

    public OrderedMovesPart(NodeContext node, BrokerLifecycle lifecycle, LogDirectories logs) {
        worker = node.tasks().pool("log-move-order", 1);
        lifecycle.extendHeartbeats(
                PrivateTag.DIRECTORY_MOVES,
                new OrderedMoves(
                        node.nodeId(),
                        logs,
                        node::image,
                        () -> node.live().current().balancer().mode() != BalancerMode.OFF,
                        node.lifecycleQueue(),
                        worker));
    }

    @Override
    public void close(Shutdown shutdown) {
        shutdown.step("the start of replica moves", worker::close);
    }
}
