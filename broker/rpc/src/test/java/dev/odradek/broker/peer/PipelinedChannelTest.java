package dev.odradek.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.net.PeerEvents.DisconnectCause;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.BuildVersions;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.UnsupportedVersionException;
import dev.odradek.wire.message.ApiVersionsRequest;
import dev.odradek.wire.message.ApiVersionsResponse;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import dev.odradek.wire.message.BrokerHeartbeatResponse;
import dev.odradek.wire.message.VoteRequest;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests a channel in virtual time, with the test acting as the remote node.
class PipelinedChannelTest {
    private static final int TIMEOUT_MS = 5000;
    private static final PeerAddress ADDRESS = new PeerAddress("127.0.0.1", 9093);

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final TaskQueue loop = tasks.queue("loop", 1000);
    private final FakePeers peers = new FakePeers(loop);
    private final PeerChannels channels = new PeerChannels(peers, clock, 1);
    private final PeerChannel channel = channels.channel("test", ADDRESS);
    private final List<String> outcomes = new ArrayList<>();

    /// Sends a heartbeat for broker `id` and records its outcome as `id: outcome`.
    private void send(int id) {
        send(id, TIMEOUT_MS);
    }

    private void send(int id, int timeoutMs) {
        channel.send(
                Apis.BROKER_HEARTBEAT,
                _ -> new BrokerHeartbeatRequest().brokerId(id),
                timeoutMs,
                outcome -> {
                    loop.checkOwner();
                    outcomes.add(id + ": " + text(outcome));
                });
        tasks.runDue();
    }

    private static String text(PeerOutcome<BrokerHeartbeatResponse> outcome) {
        return switch (outcome) {
            case PeerOutcome.Responded<BrokerHeartbeatResponse> responded ->
                    "v" + responded.version() + " " + responded.response().throttleTimeMs();
            case PeerOutcome.Unsupported<BrokerHeartbeatResponse> _ -> "unsupported";
            case PeerOutcome.Failed<BrokerHeartbeatResponse> failed ->
                    failed.refused() ? "refused" : "failed";
        };
    }

    /// Responds to the next request. `number` identifies the response in the recorded outcome.
    private void respond(int number) {
        var link = peers.last();
        link.respond(link.next(), new BrokerHeartbeatResponse().throttleTimeMs(number));
        tasks.runDue();
    }

    private void negotiateVersions() {
        peers.last().negotiateVersions(9, Apis.BROKER_HEARTBEAT);
        tasks.runDue();
    }

    private void disconnect(DisconnectCause cause) {
        peers.last().disconnect(cause);
        tasks.runDue();
    }

    @Test
    void firstRequestIsApiVersionsWithClientSoftware() {
        send(1);

        var question = peers.last().next();
        var request = question.read(Apis.API_VERSIONS);

        assertThat(question.header().clientId()).isEqualTo("test-1");
        assertThat(question.header().requestApiVersion()).isEqualTo((short) 5);
        assertThat(request.clientSoftwareName()).isEqualTo("odradek");
        assertThat(request.clientSoftwareVersion()).isEqualTo(BuildVersions.ODRADEK);
        assertThat(request.clusterId()).isNull();
        assertThat(request.nodeId()).isEqualTo(-1);
        assertThat(peers.last().pendingRequests()).isZero();
    }

    @Test
    void recordsMetricsPerChannelName() {
        send(1);
        negotiateVersions();
        respond(7);
        disconnect(DisconnectCause.RESET);

        PeerMeters meters = channels.meters("test");
        assertThat(meters.opened().count()).isEqualTo(1);
        assertThat(meters.closed().count()).isEqualTo(1);
        assertThat(meters.requests().count()).isEqualTo(2);
        assertThat(meters.responses().count()).isEqualTo(2);
        assertThat(meters.requestBytes().count()).isPositive();
        assertThat(meters.responseBytes().count()).isPositive();
        assertThat(channels.meters("other").requests().count()).isZero();
    }

    @Test
    void usesHighestCommonVersion() {
        send(1);
        peers.last().negotiateVersions(0, Apis.BROKER_HEARTBEAT);
        tasks.runDue();
        respond(7);

        assertThat(outcomes).containsExactly("1: v0 7");
    }

    @Test
    void retriesUnsupportedApiVersionsWithOlderVersion() {
        send(1);
        var link = peers.last();
        var question = link.next();
        link.receive(
                Unpooled.buffer()
                        .writeInt(question.header().correlationId())
                        .writeShort(ErrorCode.UNSUPPORTED_VERSION.code())
                        .writeInt(1)
                        .writeShort(18)
                        .writeShort(0)
                        .writeShort(2));
        tasks.runDue();

        var again = link.next();
        assertThat(again.header().requestApiVersion()).isEqualTo((short) 2);
        assertThat(again.read(Apis.API_VERSIONS)).isEqualTo(new ApiVersionsRequest());
        link.respond(again, FakePeers.versions(1, Apis.BROKER_HEARTBEAT));
        tasks.runDue();
        respond(3);
        assertThat(outcomes).containsExactly("1: v1 3");
    }

    @Test
    void pipelinesRequestsAndCompletesThemInOrder() {
        send(1);
        send(2);
        negotiateVersions();
        send(3);
        assertThat(peers.last().pendingRequests()).isEqualTo(3);

        respond(10);
        respond(20);
        respond(30);

        assertThat(outcomes).containsExactly("1: v2 10", "2: v2 20", "3: v2 30");
        assertThat(peers.connectAttempts()).isEqualTo(1);
    }

    @Test
    void disconnectFailsInFlightRequestsAndNextRequestReconnectsImmediately() {
        send(1);
        negotiateVersions();
        respond(10);
        send(2);
        disconnect(DisconnectCause.RESET);
        assertThat(outcomes).containsExactly("1: v2 10", "2: failed");

        send(3);
        assertThat(peers.connectAttempts()).isEqualTo(2);
        negotiateVersions();
        respond(30);

        assertThat(outcomes).endsWith("3: v2 30");
    }

    @Test
    void refusedConnectionFailsRequestsImmediatelyAndBacksOff() {
        send(1);
        send(2);
        disconnect(DisconnectCause.REFUSED);
        assertThat(outcomes).containsExactly("1: refused", "2: refused");

        send(3);
        assertThat(peers.connectAttempts()).isEqualTo(1);
        tasks.runForMs(50);
        assertThat(peers.connectAttempts()).isEqualTo(2);
        disconnect(DisconnectCause.REFUSED);

        assertThat(outcomes).endsWith("3: refused");
    }

    @Test
    void requestsWaitingForConnectionTimeOutIndividually() {
        send(1, 1000);
        send(2, 5000);
        disconnect(DisconnectCause.UNREACHABLE);
        tasks.runForMs(999);
        assertThat(outcomes).isEmpty();

        tasks.runForMs(1);
        assertThat(outcomes).containsExactly("1: failed");

        negotiateVersions();
        respond(20);
        assertThat(outcomes).containsExactly("1: failed", "2: v2 20");
    }

    @Test
    void requestsWithTimeoutsShorterThanTheBackoffStillReconnect() {
        growBackoffToOneSecond();
        int before = peers.connectAttempts();

        // No request is pending when the backoff ends.
        send(2, 750);
        tasks.runForMs(1250);
        assertThat(peers.connectAttempts()).isEqualTo(before);
        send(3, 750);

        assertThat(peers.connectAttempts()).isEqualTo(before + 1);
        negotiateVersions();
        respond(30);
        assertThat(outcomes).endsWith("2: failed", "3: v2 30");
    }

    @Test
    void requestThatTimesOutAfterBackoffDoesNotRestartBackoff() {
        growBackoffToOneSecond();
        send(2, 1001);
        tasks.runForMs(1000);
        negotiateVersions();
        tasks.runForMs(1);
        assertThat(outcomes).endsWith("2: failed");
        int before = peers.connectAttempts();

        send(3, 1001);

        assertThat(peers.connectAttempts()).isEqualTo(before + 1);
    }

    private void growBackoffToOneSecond() {
        for (int i = 0; i < 6; i++) {
            send(1);
            tasks.runForMs(1000);
            disconnect(DisconnectCause.REFUSED);
        }
    }

    @Test
    void reconnectBackoffGrowsExponentially() {
        send(1, 20_000);
        for (int delayMs : new int[] {50, 100, 200, 400, 800, 1000, 1000}) {
            int before = peers.connectAttempts();
            disconnect(DisconnectCause.UNREACHABLE);
            tasks.runForMs(delayMs - 1);
            assertThat(peers.connectAttempts()).isEqualTo(before);

            tasks.runForMs(1);
            assertThat(peers.connectAttempts()).isEqualTo(before + 1);
        }
    }

    @Test
    void requestTimeoutClosesConnection() {
        send(1);
        negotiateVersions();
        respond(10);
        send(2, 1000);
        send(3, 3000);
        var first = peers.last();
        tasks.runForMs(1000);

        assertThat(first.isClosed()).isTrue();
        assertThat(outcomes).containsExactly("1: v2 10", "2: failed", "3: failed");
    }

    @Test
    void reconnectsAfterConnectionSetupTimeout() {
        send(1, 10_000);
        var first = peers.last();
        tasks.runForMs(2000);
        assertThat(first.isClosed()).isTrue();

        tasks.runForMs(50);
        assertThat(peers.connectAttempts()).isEqualTo(2);
        negotiateVersions();
        respond(10);

        assertThat(outcomes).containsExactly("1: v2 10");
    }

    @ParameterizedTest
    @ValueSource(strings = {"wrong correlation id", "cut off", "empty", "nonsense"})
    void malformedResponseClosesConnection(String what) {
        send(1);
        negotiateVersions();
        send(2);
        var link = peers.last();
        var request = link.next();
        int id = request.header().correlationId();
        switch (what) {
            case "wrong correlation id" ->
                    link.respond(id + 1, request, new BrokerHeartbeatResponse());
            case "cut off" -> link.receive(Unpooled.buffer().writeInt(id).writeByte(0).writeInt(0));
            case "empty" -> link.receive(Unpooled.EMPTY_BUFFER);
            default -> link.receive(Unpooled.buffer().writeInt(id).writeLong(-1).writeLong(-1));
        }
        tasks.runDue();

        assertThat(link.isClosed()).isTrue();
        assertThat(outcomes).containsExactly("1: failed", "2: failed");
    }

    @Test
    void unsolicitedResponseClosesConnection() {
        send(1);
        negotiateVersions();
        respond(10);
        peers.last().receive(Unpooled.buffer().writeInt(99));
        tasks.runDue();

        assertThat(peers.last().isClosed()).isTrue();
    }

    @Test
    void doesNotSendRequestsThatPeerDoesNotSupport() {
        send(1);
        peers.last().negotiateVersions(1, Apis.VOTE);
        tasks.runDue();
        assertThat(outcomes).containsExactly("1: unsupported");

        var preVote = new VoteRequest();
        var partition = new VoteRequest.PartitionData().preVote(true);
        preVote.topics().add(new VoteRequest.TopicData().partitions(List.of(partition)));
        channel.send(
                Apis.VOTE,
                _ -> preVote,
                TIMEOUT_MS,
                outcome -> outcomes.add(outcome.getClass().getSimpleName()));
        tasks.runDue();

        assertThat(outcomes).endsWith("Unsupported");
        assertThat(peers.last().pendingRequests()).isZero();
    }

    @Test
    void warnsOnlyAboutUnsupportedRequestsThatAreRequired() {
        try (var log = new CapturedLog(PipelinedChannel.class.getName(), Level.WARNING)) {
            sendOptional();
            peers.last().negotiateVersions(1, Apis.VOTE);
            tasks.runDue();
            assertThat(outcomes).containsExactly("unsupported");
            assertThat(log.lines()).isEmpty();

            send(1);
            assertThat(log.lines()).singleElement().asString().contains("was not sent");
        }
    }

    @Test
    void negotiatesAgainBeforeItRejectsARequestOnASilentConnection() {
        send(1);
        var old = peers.last();
        old.negotiateVersions(1, Apis.VOTE);
        tasks.runForMs(1_000);
        assertThat(outcomes).containsExactly("1: unsupported");

        send(2);
        assertThat(peers.last()).isNotSameAs(old);
        peers.last().negotiateVersions(1, Apis.BROKER_HEARTBEAT);
        tasks.runDue();
        respond(3);

        assertThat(outcomes).containsExactly("1: unsupported", "2: v1 3");
    }

    @Test
    void logsSkippedOptionalRequestOnce() {
        try (var log = new CapturedLog(PipelinedChannel.class.getName(), Level.INFO)) {
            sendOptional();
            sendOptional();
            peers.last().negotiateVersions(1, Apis.VOTE);
            tasks.runDue();

            assertThat(log.lines()).singleElement().asString().startsWith("Skipping an optional");
        }
    }

    private void sendOptional() {
        channel.send(
                Apis.BROKER_HEARTBEAT,
                PeerChannel.RequestBuilder.of(new BrokerHeartbeatRequest(), true),
                TIMEOUT_MS,
                outcome -> outcomes.add(text(outcome)));
        tasks.runDue();
    }

    @Test
    void versionCapLimitsNegotiatedVersion() {
        var capped = channels.open("capped", ADDRESS, _ -> (short) 1);
        capped.send(
                Apis.BROKER_HEARTBEAT,
                _ -> new BrokerHeartbeatRequest(),
                TIMEOUT_MS,
                outcome -> outcomes.add(text(outcome)));
        tasks.runDue();
        negotiateVersions();
        respond(5);

        assertThat(outcomes).containsExactly("v1 5");
    }

    @Test
    void closeFailsAllRequests() {
        send(1);
        negotiateVersions();
        var link = peers.last();
        channels.close();
        tasks.runDue();
        send(2);

        assertThat(link.isClosed()).isTrue();
        assertThat(outcomes).containsExactly("1: failed", "2: failed");
        assertThat(peers.connectAttempts()).isEqualTo(1);
    }

    /// Each request completes exactly once and within its timeout, regardless of what the peer
    /// does.
    @Test
    void everyRequestCompletesExactlyOnce() {
        long seed = Long.getLong("seed", 1);
        var random = new Random(seed);
        int requests = 2000;
        for (int id = 0; id < requests; id++) {
            send(id, 1 + random.nextInt(3000));
            var link = peers.last();
            if (link.isClosed()) {
                tasks.runForMs(random.nextInt(200));
                continue;
            }
            switch (random.nextInt(12)) {
                case 0 -> disconnect(DisconnectCause.values()[random.nextInt(3)]);
                case 1 -> link.receive(Unpooled.buffer().writeLong(random.nextLong()));
                case 2 -> tasks.runForMs(random.nextInt(1000));
                default -> serve(link);
            }
        }
        tasks.runForMs(3000);

        assertThat(outcomes.stream().map(each -> each.substring(0, each.indexOf(':'))))
                .as("-Dseed=%d", seed)
                .doesNotHaveDuplicates()
                .hasSize(requests);
        assertThat(outcomes).as("-Dseed=%d", seed).anyMatch(each -> each.contains(" v2 "));
    }

    private void serve(FakePeers.Link link) {
        while (link.pendingRequests() > 0 && !link.isClosed()) {
            var request = link.next();
            boolean question = request.api().equals(Apis.API_VERSIONS);
            link.respond(
                    request,
                    question
                            ? FakePeers.versions(9, Apis.BROKER_HEARTBEAT)
                            : new BrokerHeartbeatResponse());
            tasks.runDue();
        }
    }

    @Test
    void noVersionIsUsableBelowPeerMinimum() {
        var response = new ApiVersionsResponse();
        response.apiKeys()
                .add(
                        new ApiVersionsResponse.ApiVersion()
                                .apiKey(Apis.BROKER_HEARTBEAT.key().id())
                                .minVersion((short) 5)
                                .maxVersion((short) 7));

        assertThatThrownBy(() ->
                        new NodeApiVersions(response).highest(Apis.BROKER_HEARTBEAT, (short) 2))
                .isInstanceOf(UnsupportedVersionException.class);
    }
}
