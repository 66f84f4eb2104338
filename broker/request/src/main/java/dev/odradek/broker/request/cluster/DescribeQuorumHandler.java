package dev.odradek.broker.request.cluster;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.dispatch.WorkerResponses;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.node.NodeProblem;
import dev.odradek.broker.node.NodeReport;
import dev.odradek.broker.node.NodeReportTag;
import dev.odradek.raft.driver.MetadataQuorum;
import dev.odradek.raft.driver.QuorumStatus;
import dev.odradek.raft.driver.RequestOrigin;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeQuorumRequest;
import dev.odradek.wire.message.DescribeQuorumResponse;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Handles DescribeQuorum on a controller. A request for the [NodeReport] receives only that, from
/// a standby too.
///
/// @param vitals contributes to the report, on `workers`
record DescribeQuorumHandler(NodeContext node, NodePart vitals, WorkerPool workers)
        implements RequestHandler<DescribeQuorumRequest, DescribeQuorumResponse> {
    @Override
    public Api<DescribeQuorumRequest, DescribeQuorumResponse> api() {
        return Apis.DESCRIBE_QUORUM;
    }

    @Override
    public Set<ListenerRole> listeners() {
        return Set.of(ListenerRole.CONTROLLER);
    }

    @Override
    public boolean isForwardable() {
        return true;
    }

    @Override
    public void handle(
            RequestContext context,
            DescribeQuorumRequest request,
            Responder<DescribeQuorumResponse> reply) {
        MetadataQuorum quorum = node.metadata().quorum();
        if (NodeReportTag.isRequested(request.unknownTaggedFields())) {
            var _ =
                    quorum.status()
                            .whenComplete((status, _) ->
                                    WorkerResponses.respond(
                                            workers,
                                            this,
                                            context,
                                            request,
                                            reply,
                                            () -> report(status)));
        } else {
            var origin = new RequestOrigin(context.apiVersion(), context.listener());
            quorum.requests().describeQuorum(request, origin, reply::send);
        }
    }

    /// @param status null if the quorum's queue is full or closed
    private DescribeQuorumResponse report(@Nullable QuorumStatus status) {
        if (status == null) {
            return new DescribeQuorumResponse().errorCode(ErrorCode.REQUEST_TIMED_OUT.code());
        }
        var report = new NodeReport.Builder();
        if (status.isDamaged()) {
            report.add(NodeProblem.of(NodeProblem.Kind.METADATA_DAMAGED, ""));
        }
        vitals.addTo(report);
        return new DescribeQuorumResponse()
                .unknownTaggedFields(List.of(NodeReportTag.write(report.build(node.commit()))));
    }
}
