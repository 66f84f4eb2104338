package dev.odradek.broker.forward;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.peer.FakePeers;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.AlterPartitionReassignmentsRequest;
import dev.odradek.wire.message.AlterPartitionReassignmentsResponse;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeQuorumRequest;
import dev.odradek.wire.message.DescribeQuorumResponse;
import dev.odradek.wire.message.EnvelopeResponse;
import dev.odradek.wire.message.UnregisterControllerRequest;
import dev.odradek.wire.message.UpdateFeaturesRequest;
import dev.odradek.wire.message.UpdateFeaturesResponse;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.UpdateFeaturesResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

/// A client uses the latest version of a request, and the controller is an older release.
class OlderControllerTest {
    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final TaskQueue loop = tasks.queue("loop", 1000);
    private final FakePeers peers = new FakePeers(loop);
    private final List<ControllerOutcome<?>> outcomes = new ArrayList<>();

    @Test
    void forwardsReassignmentAtTheControllersVersion() {
        forward(Apis.ALTER_PARTITION_REASSIGNMENTS, new AlterPartitionReassignmentsRequest(), 0);

        respond(0, new AlterPartitionReassignmentsResponseData().setErrorMessage(null));

        assertThat(response())
                .isEqualTo(new AlterPartitionReassignmentsResponse().errorMessage(null));
    }

    @Test
    void rejectsAnOptionThatTheControllerWouldIgnore() {
        var request = new AlterPartitionReassignmentsRequest().allowReplicationFactorChange(false);

        forward(Apis.ALTER_PARTITION_REASSIGNMENTS, request, 0);

        assertThat(peers.last().pendingRequests()).isZero();
        assertThat(outcomes)
                .containsExactly(new ControllerOutcome.Failed<>(ErrorCode.UNSUPPORTED_VERSION));
    }

    /// Kafka would fail the envelope, and the client would see UNKNOWN_SERVER_ERROR.
    @Test
    void rejectsAnApiThatTheControllerLacks() {
        send(Apis.UNREGISTER_CONTROLLER, new UnregisterControllerRequest());
        peers.last().negotiateVersions(0, Apis.ENVELOPE);
        tasks.runDue();

        assertThat(peers.last().pendingRequests()).isZero();
        assertThat(outcomes)
                .containsExactly(new ControllerOutcome.Failed<>(ErrorCode.UNSUPPORTED_VERSION));
    }

    @Test
    void forwardsDescribeQuorumAtTheControllersVersion() {
        forward(Apis.DESCRIBE_QUORUM, new DescribeQuorumRequest(), 1);

        var topic = new DescribeQuorumResponseData.TopicData().setTopicName("__cluster_metadata");
        respond(1, new DescribeQuorumResponseData().setTopics(List.of(topic)));

        assertThat(((DescribeQuorumResponse) response()).topics().getFirst().topicName())
                .isEqualTo("__cluster_metadata");
    }

    @Test
    void reportsAPerFeatureErrorToAClientThatReadsOnlyTheTopLevelError() {
        forward(Apis.UPDATE_FEATURES, new UpdateFeaturesRequest(), 1);

        var old = new UpdateFeaturesResponseData();
        old.results()
                .add(
                        new UpdateFeaturesResponseData.UpdatableFeatureResult()
                                .setFeature("metadata.version")
                                .setErrorCode(ErrorCode.INVALID_UPDATE_VERSION.code())
                                .setErrorMessage("too high"));
        respond(1, old);

        var response = (UpdateFeaturesResponse) response();
        assertThat(response.errorCode()).isEqualTo(ErrorCode.INVALID_UPDATE_VERSION.code());
        assertThat(response.errorMessage()).isEqualTo("too high");
    }

    private <Q extends Message, R extends Message> void forward(
            Api<Q, R> api, Q request, int controllerVersion) {
        send(api, request);
        peers.last().negotiateVersions(controllerVersion, Apis.ENVELOPE, api);
        tasks.runDue();
    }

    private <Q extends Message, R extends Message> void send(Api<Q, R> api, Q request) {
        var connection =
                new ConnectionState(
                        "c",
                        "LISTENER",
                        ListenerRole.BROKER,
                        InetAddress.getLoopbackAddress(),
                        loop);
        var origin = new RequestContext(api.highestVersion(), 77, "admin", 0, connection);
        var channel =
                new PeerChannels(peers, clock, 1)
                        .channel("forwarding", new PeerAddress("127.0.0.1", 9093));
        new ControllerRequest.FromClient<>(api, origin, request)
                .sendTo(channel, 1000, outcomes::add);
        tasks.runDue();
    }

    /// Responds with Kafka's own classes, after checking the version of the embedded request.
    private void respond(int version, ApiMessage response) {
        var envelope = peers.last().next();
        var header =
                RequestHeader.parse(ByteBuffer.wrap(envelope.read(Apis.ENVELOPE).requestData()));
        assertThat(header.apiVersion()).isEqualTo((short) version);
        ResponseHeader reply = header.toResponseHeader();
        ByteBuffer bytes =
                RequestUtils.serialize(
                        reply.data(), reply.headerVersion(), response, header.apiVersion());
        peers.last().respond(envelope, new EnvelopeResponse().responseData(Utils.toArray(bytes)));
        tasks.runDue();
    }

    private Message response() {
        assertThat(outcomes).hasSize(1);
        return ((ControllerOutcome.Responded<?>) outcomes.getFirst()).response();
    }
}
