package dev.odradek.broker.request.cluster;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.forward.EnvelopeHandler;
import dev.odradek.broker.forward.QuorumHandlers;
import dev.odradek.broker.node.ControllerChannels;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.security.assembly.NodePrincipals;
import java.util.ArrayList;
import java.util.List;

/// The cluster-level handlers that every node has: the metadata quorum, forwarded requests, and
/// DescribeCluster.
public final class ClusterHandlers implements NodePart {
    private final NodeContext node;
    private final ControllerChannels controller;
    private final NodePrincipals principals;
    private final DescribeQuorumHandler describeQuorum;

    /// @param vitals contributes to the report of a controller
    public ClusterHandlers(
            NodeContext node,
            ControllerChannels controller,
            NodePrincipals principals,
            NodePart vitals) {
        this.node = node;
        this.controller = controller;
        this.principals = principals;
        this.describeQuorum =
                new DescribeQuorumHandler(node, vitals, node.tasks().pool("node-report", 1));
    }

    @Override
    public List<RequestHandler<?, ?>> handlers() {
        List<RequestHandler<?, ?>> handlers = new ArrayList<>();
        handlers.add(
                new EnvelopeHandler(
                        node.dispatcher(), principals::clients, node.metadata()::committedOffset));
        handlers.addAll(
                QuorumHandlers.of(node.metadata().quorum().requests(), controller.active()));
        handlers.replaceAll(each ->
                each.api().equals(describeQuorum.api())
                                && each.listeners().equals(describeQuorum.listeners())
                        ? describeQuorum
                        : each);
        handlers.add(new DescribeClusterHandler(node.clusterId(), node::image, node::controllerId));
        return handlers;
    }

    @Override
    public void close(Shutdown shutdown) {
        describeQuorum.workers().close(WorkerPool.CLOSE_TIMEOUT_MS);
    }
}
