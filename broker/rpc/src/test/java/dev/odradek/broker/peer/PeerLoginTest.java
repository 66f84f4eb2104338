package dev.odradek.broker.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import dev.odradek.wire.message.BrokerHeartbeatResponse;
import dev.odradek.wire.message.SaslAuthenticateResponse;
import dev.odradek.wire.message.SaslHandshakeResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Tests a channel to a node that requires SASL authentication.
class PeerLoginTest {
    private static final PeerAddress ADDRESS = new PeerAddress("127.0.0.1", 9093);

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final TaskQueue loop = tasks.queue("loop", 1000);
    private final FakePeers peers = new FakePeers(loop);
    private final PeerChannel channel =
            new PeerChannels(peers, clock, 1, new GreetingAuthenticator()).channel("test", ADDRESS);
    private final List<String> outcomes = new ArrayList<>();

    /// A mechanism that sends "hello" and accepts any challenge except "rude".
    private static final class GreetingAuthenticator implements PeerAuthenticator {
        @Override
        public String mechanism() {
            return "POLITE";
        }

        @Override
        public Exchange begin(PeerAddress address) {
            return (challenge, onStep) ->
                    onStep.accept(
                            switch (new String(challenge, UTF_8)) {
                                case "" -> new Step.Send("hello".getBytes(UTF_8));
                                case "rude" -> new Step.Fail("it is rude");
                                default -> new Step.Done();
                            });
        }
    }

    private void send(int id) {
        channel.send(
                Apis.BROKER_HEARTBEAT,
                _ -> new BrokerHeartbeatRequest().brokerId(id),
                5000,
                outcome -> outcomes.add(id + " " + outcome.getClass().getSimpleName()));
        tasks.runDue();
    }

    private void negotiateVersions() {
        peers.last()
                .negotiateVersions(
                        9, Apis.BROKER_HEARTBEAT, Apis.SASL_HANDSHAKE, Apis.SASL_AUTHENTICATE);
        tasks.runDue();
    }

    /// Responds to the handshake, then responds to the SASL token with `greeting`.
    private void authenticate(String greeting, long sessionMs) {
        var link = peers.last();
        var handshake = link.next();
        assertThat(handshake.read(Apis.SASL_HANDSHAKE).mechanism()).isEqualTo("POLITE");
        link.respond(handshake, new SaslHandshakeResponse());
        tasks.runDue();
        var token = link.next();
        assertThat(token.read(Apis.SASL_AUTHENTICATE).authBytes())
                .isEqualTo("hello".getBytes(UTF_8));
        link.respond(
                token,
                new SaslAuthenticateResponse()
                        .authBytes(greeting.getBytes(UTF_8))
                        .sessionLifetimeMs(sessionMs));
        tasks.runDue();
    }

    private void respond() {
        peers.last().respond(peers.last().next(), new BrokerHeartbeatResponse());
        tasks.runDue();
    }

    @Test
    void requestsWaitForAuthentication() {
        send(1);
        negotiateVersions();
        assertThat(peers.last().pendingRequests()).as("only the handshake").isEqualTo(1);
        send(2);

        authenticate("hi", 0);
        respond();
        respond();

        assertThat(outcomes).containsExactly("1 Responded", "2 Responded");
        tasks.runForMs(1_000_000);
        send(3);
        respond();
        assertThat(outcomes).endsWith("3 Responded");
    }

    @Test
    void reauthenticatesBeforeSessionExpires() {
        send(1);
        negotiateVersions();
        authenticate("hi", 10_000);
        respond();
        tasks.runForMs(8_499);
        assertThat(channel.untilReauthenticationMs()).isOne();
        send(2);
        tasks.runForMs(1);
        send(3);
        assertThat(peers.last().pendingRequests()).as("a heartbeat and a handshake").isEqualTo(2);

        respond();
        authenticate("hi", 10_000);
        respond();

        assertThat(outcomes).containsExactly("1 Responded", "2 Responded", "3 Responded");
        assertThat(peers.connectAttempts()).isEqualTo(1);
    }

    @Test
    void authenticationFailureClosesConnectionAndRetriesWithBackoff() {
        send(1);
        negotiateVersions();
        var link = peers.last();
        link.respond(
                link.next(),
                new SaslHandshakeResponse()
                        .errorCode(ErrorCode.UNSUPPORTED_SASL_MECHANISM.code())
                        .mechanisms(List.of("RUDE")));
        tasks.runDue();
        assertThat(link.isClosed()).isTrue();
        assertThat(peers.connectAttempts()).isEqualTo(1);

        tasks.runForMs(50);
        assertThat(peers.connectAttempts()).isEqualTo(2);
        negotiateVersions();
        authenticate("rude", 0);
        assertThat(peers.last().isClosed()).isTrue();

        tasks.runForMs(100);
        negotiateVersions();
        authenticate("hi", 0);
        respond();
        assertThat(outcomes).containsExactly("1 Responded");
    }

    @Test
    void closesConnectionWhenAuthenticationTimesOut() {
        send(1);
        negotiateVersions();

        tasks.runForMs(2_000);

        assertThat(peers.last().isClosed()).isTrue();
    }

    @Test
    void authenticationFailureFailsOnlyRequestsThatDoNotRetryIt() {
        var failures = new ArrayList<PeerOutcome<BrokerHeartbeatResponse>>();
        var impatient =
                new PeerChannel.RequestBuilder<BrokerHeartbeatRequest>() {
                    @Override
                    public BrokerHeartbeatRequest build(short version) {
                        return new BrokerHeartbeatRequest();
                    }

                    @Override
                    public boolean retriesAuthentication() {
                        return false;
                    }
                };
        channel.send(Apis.BROKER_HEARTBEAT, impatient, 5000, failures::add);
        send(1);
        negotiateVersions();

        authenticate("rude", 0);

        assertThat(failures)
                .containsExactly(
                        new PeerOutcome.Failed<>(
                                false,
                                true,
                                "Authentication to " + ADDRESS + " failed: it is rude"));
        assertThat(outcomes).isEmpty();
    }
}
