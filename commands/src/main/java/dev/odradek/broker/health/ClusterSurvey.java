package dev.odradek.broker.health;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.node.NodeProblem;
import dev.odradek.broker.node.NodeReport;
import dev.odradek.broker.node.NodeReportTag;
import dev.odradek.wire.DescribeQuorumMessages;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeLogDirsResponse;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataResponse;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// Collects the reports of all brokers into a [HealthReport].
record ClusterSurvey(BrokerCalls calls, List<PeerAddress> bootstrap) {
    private static final String NO_REPORT =
            "runs Apache Kafka or Odradek up to 1.1.0, which report no or only some problems";

    /// @throws ConnectException if no bootstrap server responds
    MetadataResponse metadata(boolean withTopics) throws ConnectException {
        var request =
                new MetadataRequest()
                        .topics(withTopics ? null : List.of())
                        .allowAutoTopicCreation(false);
        var failures = new ArrayList<String>();
        for (PeerAddress server : bootstrap) {
            var result = calls.send(server, Apis.METADATA, request).join();
            if (result.response() instanceof MetadataResponse response
                    && !response.brokers().isEmpty()) {
                return response;
            }
            failures.add(
                    server
                            + ": "
                            + (result.response() == null
                                    ? result.failure()
                                    : "it knows no running broker"));
        }
        throw new ConnectException(
                "No broker responds (%s). Check that the nodes run, and the settings in --command-config"
                        .formatted(String.join("; ", failures)));
    }

    static Map<Integer, PeerAddress> brokers(MetadataResponse metadata) {
        var brokers = new TreeMap<Integer, PeerAddress>();
        metadata.brokers()
                .forEach(each ->
                        brokers.put(each.nodeId(), new PeerAddress(each.host(), each.port())));
        return brokers;
    }

    HealthReport run() {
        MetadataResponse metadata;
        try {
            metadata = metadata(false);
        } catch (ConnectException e) {
            return HealthReport.unreachable(String.valueOf(e.getMessage()));
        }
        Map<Integer, PeerAddress> brokers = brokers(metadata);
        var pending =
                new TreeMap<
                        Integer, CompletableFuture<BrokerCalls.Result<DescribeLogDirsResponse>>>();
        brokers.forEach((id, address) ->
                pending.put(
                        id,
                        calls.send(address, Apis.DESCRIBE_LOG_DIRS, NodeReportTag.probeCluster())));
        var health = new HealthReport(String.valueOf(metadata.clusterId()));
        pending.forEach((id, future) -> {
            var result = future.join();
            if (result.response() instanceof DescribeLogDirsResponse response) {
                add(health, id, response);
            } else {
                String detail =
                        "broker %d at %s is not responding: %s"
                                .formatted(id, brokers.get(id), result.failure());
                health.add(id, NodeProblem.of(NodeProblem.Kind.NODE_DOWN, detail));
            }
        });
        health.connectedBroker()
                .ifPresent(id -> {
                    var result =
                            calls.send(
                                    Objects.requireNonNull(brokers.get(id)),
                                    Apis.DESCRIBE_QUORUM,
                                    DescribeQuorumMessages.request());
                    QuorumSurvey.add(health, id, result.join());
                });
        return health;
    }

    private static void add(HealthReport health, int id, DescribeLogDirsResponse response) {
        ErrorCode error = ErrorCode.of(response.errorCode());
        NodeReport report = NodeReportTag.read(response.unknownTaggedFields());
        if (error == ErrorCode.CLUSTER_AUTHORIZATION_FAILED) {
            health.unchecked(id, "denies the request, which needs Describe on the cluster");
        } else if (error != ErrorCode.NONE) {
            health.unchecked(id, "returned " + error);
        } else if (report == null) {
            health.unchecked(id, NO_REPORT);
        } else {
            health.add(id, report);
            if (!report.hasClusterProblems()) {
                health.unchecked(id, NO_REPORT);
            }
        }
    }
}
