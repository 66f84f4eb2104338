package dev.odradek.broker.check;

import dev.odradek.broker.check.Finding.Area;
import dev.odradek.broker.node.NodeReportTag;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.Endpoint;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeLogDirsRequest;
import dev.odradek.wire.message.DescribeLogDirsResponse;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Warns of brokers that do not support the cluster's mirrors. Those are the brokers that also
/// ignore the request for a node report.
///
/// @param image the metadata in this node's directory
/// @param brokers sends a request to a broker; returns null if it has failed
record MirrorSupportCheck(
        ClusterImage image,
        BiFunction<BrokerRegistration, DescribeLogDirsRequest, @Nullable DescribeLogDirsResponse>
                brokers) {
    static MirrorSupportCheck of(ClusterImage image, PeerProbe probe, String listener) {
        return new MirrorSupportCheck(
                image,
                (broker, request) ->
                        broker.endpoint(listener).orElse(null) instanceof Endpoint endpoint
                                        && probe.toBroker(
                                                                endpoint.address(),
                                                                Apis.DESCRIBE_LOG_DIRS,
                                                                request)
                                                        .join()
                                                instanceof PeerOutcome.Responded(var response, _)
                                ? response
                                : null);
    }

    static List<String> mirrors(ClusterImage image) {
        return image.topics().byName().keySet().stream()
                .filter(topic -> TopicMirror.of(image, topic) != null)
                .toList();
    }

    void run(Findings findings) {
        List<String> mirrors = mirrors(image);
        if (mirrors.isEmpty()) {
            return;
        }
        for (BrokerRegistration broker : image.brokers().values()) {
            DescribeLogDirsResponse response =
                    broker.isActive() ? brokers.apply(broker, NodeReportTag.probe()) : null;
            if (response == null || response.errorCode() != ErrorCode.NONE.code()) {
                findings.unchecked(
                        Area.CLUSTER,
                        "Whether broker %d supports mirrors, because it did not describe itself"
                                .formatted(broker.id()));
            } else if (NodeReportTag.isUnsupported(response)) {
                findings.warning(
                        Area.CLUSTER,
                        "Broker %d runs Apache Kafka or a release without mirrors, but these topics are mirrors: %s. Such a leader accepts no copied records, and such a controller cannot stop a mirror; replace those nodes"
                                .formatted(broker.id(), StopCheck.abbreviated(mirrors)));
            }
        }
    }
}
