package dev.odradek.broker.security.sasl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.RealDisk;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.dispatch.Authenticator;
import dev.odradek.broker.dispatch.ClientSoftware;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.OutgoingResponse;
import dev.odradek.broker.dispatch.ResponseSlot;
import dev.odradek.broker.dispatch.TestConnection;
import dev.odradek.broker.security.sasl.SaslListener.EnabledMechanism;
import dev.odradek.broker.security.sasl.mechanism.JaasEntry;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange;
import dev.odradek.broker.security.sasl.mechanism.ServerMechanism;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.Principal;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.message.ApiVersionsRequest;
import dev.odradek.wire.message.ApiVersionsResponse;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.HeartbeatRequest;
import dev.odradek.wire.message.HeartbeatResponse;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.RequestHeader;
import dev.odradek.wire.message.SaslAuthenticateRequest;
import dev.odradek.wire.message.SaslAuthenticateResponse;
import dev.odradek.wire.message.SaslHandshakeRequest;
import dev.odradek.wire.message.SaslHandshakeResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the SASL authentication of a connection from its first frame, in virtual time.
class SaslAuthenticatorTest {
    private static final int DELAY_MS = 100;
    private static final int SESSION_MS = 10_000;
    private static final String ALICE = "\0alice\0alice-secret";
    private static final String BOB = "\0bob\0bob-secret";
    private static final String THROWING_TOKEN = "breaks the mechanism";

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final ConnectionState connection =
            new TestConnection(tasks, ListenerRole.BROKER).state();
    private final List<String> events = new ArrayList<>();
    private final List<String> reported = new ArrayList<>();
    private final Workers workers = new Workers();
    private int verifiedTokens;
    private Authenticator authenticator = listener(0);

    /// A worker pool that can simulate being busy with other tasks.
    private final class Workers implements WorkerPool {
        private final WorkerPool pool = tasks.pool("login", 1);
        private final List<Runnable> waiting = new ArrayList<>();
        private boolean isBusy;

        @Override
        public String name() {
            return pool.name();
        }

        @Override
        public void execute(Runnable task) {
            if (isBusy) {
                waiting.add(task);
            } else {
                pool.execute(task);
            }
        }

        void runQueuedTasks() {
            isBusy = false;
            waiting.forEach(pool::execute);
            waiting.clear();
            tasks.runDue();
        }

        @Override
        public void close() {
            pool.close();
        }
    }

    /// Starts authentication on a listener with two mechanisms: PLAIN, and SLOW, which is PLAIN run
    /// on a worker thread.
    private Authenticator listener(long sessionMsMax) {
        var plain =
                new PlainServer(
                        List.of(
                                new JaasEntry(
                                        JaasEntry.Module.PLAIN,
                                        Map.of(
                                                "user_alice", "alice-secret",
                                                "user_bob", "bob-secret"))));
        var slow =
                new ServerMechanism() {
                    @Override
                    public ServerExchange begin() {
                        return new ServerExchange() {
                            @Override
                            public Outcome next(byte[] token) {
                                verifiedTokens++;
                                if (new String(token, UTF_8).equals(THROWING_TOKEN)) {
                                    throw new IllegalStateException("broken");
                                }
                                return plain.next(token);
                            }

                            @Override
                            public void dispose() {
                                events.add("disposed");
                            }
                        };
                    }

                    @Override
                    public boolean blocks() {
                        return true;
                    }
                };
        return begin(
                Map.of(
                        "PLAIN", new EnabledMechanism(plain, sessionMsMax, workers),
                        "SLOW", new EnabledMechanism(slow, sessionMsMax, workers)),
                true);
    }

    /// Starts authentication on a listener whose GSSAPI is PLAIN after the token's first byte.
    private Authenticator gssapiListener(boolean servesOldClients) {
        var plain =
                new PlainServer(
                        List.of(
                                new JaasEntry(
                                        JaasEntry.Module.PLAIN,
                                        Map.of("user_alice", "alice-secret"))));
        ServerMechanism gssapi =
                () -> token -> plain.next(Arrays.copyOfRange(token, 1, token.length));
        return begin(Map.of("GSSAPI", new EnabledMechanism(gssapi, 0, workers)), servesOldClients);
    }

    private Authenticator begin(
            Map<String, EnabledMechanism> mechanisms, boolean servesOldClients) {
        return begin(
                new SaslListener(mechanisms, 1000, DELAY_MS, servesOldClients, _ -> {}, clock));
    }

    private Authenticator begin(Authenticator.Factory listener) {
        return listener.begin(
                connection,
                new Authenticator.Gate() {
                    @Override
                    public void open() {
                        events.add("open");
                    }

                    @Override
                    public void reportFailure(String detail) {
                        reported.add(detail);
                    }

                    @Override
                    public void reject(String detail) {
                        events.add("rejected: " + detail);
                    }
                });
    }

    /// Records how a request is completed. The outcome fields are unset until then.
    private static final class RecordingSlot implements ResponseSlot {
        boolean isIntercepted;
        @Nullable OutgoingResponse response;
        @Nullable CloseReason closed;
        boolean hasNoResponse;

        @Override
        public void releaseFrame() {}

        @Override
        public void respond(OutgoingResponse given) {
            response = given;
        }

        @Override
        public void completeWithoutResponse() {
            hasNoResponse = true;
        }

        @Override
        public void close(CloseReason reason, String detail) {
            closed = reason;
        }

        <R extends Message> R body(Class<R> type) {
            return type.cast(requireNonNull(response).body());
        }
    }

    private RecordingSlot send(ByteBuf frame) {
        var slot = new RecordingSlot();
        connection.loop().execute(() -> slot.isIntercepted = authenticator.intercept(frame, slot));
        tasks.runDue();
        return slot;
    }

    private RecordingSlot send(Api<?, ?> api, int version, Message request) {
        return send(frame(api, version, request));
    }

    private static ByteBuf frame(Api<?, ?> api, int version, Message request) {
        ByteBuf frame = Unpooled.buffer();
        var writer = new MessageWriter(frame);
        new RequestHeader()
                .requestApiKey(api.key().id())
                .requestApiVersion((short) version)
                .clientId("client")
                .write(writer, api.requestHeaderVersion(version));
        request.write(writer, (short) version);
        return frame;
    }

    private RecordingSlot handshake(int version, String mechanism) {
        return send(Apis.SASL_HANDSHAKE, version, new SaslHandshakeRequest().mechanism(mechanism));
    }

    private RecordingSlot authenticate(String token) {
        return send(
                Apis.SASL_AUTHENTICATE,
                2,
                new SaslAuthenticateRequest().authBytes(token.getBytes(UTF_8)));
    }

    private RecordingSlot sendGssapiToken(String content) {
        return send(Unpooled.buffer().writeByte(0x60).writeBytes(content.getBytes(UTF_8)));
    }

    private RecordingSlot sendMetadata() {
        return send(Apis.METADATA, 9, new MetadataRequest());
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAIN", "SLOW"})
    void servesClientAfterAuthentication(String mechanism) {
        assertThat(send(Apis.API_VERSIONS, 3, new ApiVersionsRequest()).isIntercepted).isFalse();
        var offered = handshake(1, mechanism).body(SaslHandshakeResponse.class);
        assertThat(offered.errorCode()).isZero();
        assertThat(offered.mechanisms()).containsExactlyInAnyOrder("PLAIN", "SLOW");
        assertThat(connection.principal()).isEqualTo(Principal.ANONYMOUS);

        var accepted = authenticate(ALICE).body(SaslAuthenticateResponse.class);

        assertThat(accepted.errorCode()).isZero();
        assertThat(accepted.sessionLifetimeMs()).isZero();
        assertThat(connection.principal()).isEqualTo(new Principal("User", "alice"));
        assertThat(events).containsExactly("open");
        assertThat(sendMetadata().isIntercepted).isFalse();
        assertThat(handshake(1, "PLAIN").isIntercepted).as("a second handshake").isFalse();
        tasks.runForMs(100_000);
        assertThat(events).containsExactly("open");
    }

    @Test
    void acceptsRawTokensAfterHandshakeV0() {
        handshake(0, "PLAIN");

        RecordingSlot slot = send(Unpooled.copiedBuffer(ALICE, UTF_8));

        assertThat(slot.body(RawSaslToken.class).token()).isEmpty();
        assertThat(connection.principal()).isEqualTo(new Principal("User", "alice"));
    }

    @Test
    void acceptsGssapiWithoutHandshake() {
        authenticator = gssapiListener(true);

        assertThat(sendGssapiToken(ALICE).body(RawSaslToken.class).token()).isEmpty();
        assertThat(connection.principal()).isEqualTo(new Principal("User", "alice"));
    }

    @Test
    void rejectsInvalidGssapiTokenWithoutHandshake() {
        authenticator = gssapiListener(true);
        sendGssapiToken(BOB);
        tasks.runForMs(DELAY_MS);

        assertThat(events)
                .singleElement()
                .asString()
                .startsWith("rejected: GSSAPI authentication failed");
    }

    @Test
    void requiresHandshakeIfGssapiIsDisabled() {
        assertThat(sendGssapiToken(ALICE).closed).isEqualTo(CloseReason.AUTHENTICATION);
    }

    @Test
    void requiresHandshakeIfLegacyRequestsAreDisabled() {
        authenticator = gssapiListener(false);

        assertThat(sendGssapiToken(ALICE).closed).isEqualTo(CloseReason.AUTHENTICATION);
    }

    @Test
    void requiresHandshakeAfterApiVersions() {
        authenticator = gssapiListener(true);
        send(Apis.API_VERSIONS, 0, new ApiVersionsRequest());

        assertThat(sendGssapiToken(ALICE).closed).isEqualTo(CloseReason.AUTHENTICATION);
    }

    @Test
    void sendsNoResponseToInvalidRawToken() {
        handshake(0, "PLAIN");
        RecordingSlot slot = send(Unpooled.copiedBuffer("\0alice\0wrong", UTF_8));
        tasks.runForMs(DELAY_MS);

        assertThat(slot.hasNoResponse).isTrue();
        assertThat(events)
                .singleElement()
                .asString()
                .startsWith("rejected: PLAIN authentication failed");
    }

    @Test
    void delaysFailureForConfiguredTime() {
        var config =
                SaslNode.config(
                        Map.of(
                                "connection.failed.authentication.delay.ms",
                                "5000",
                                "sasl.enabled.mechanisms",
                                "PLAIN",
                                SaslNode.PREFIX + "plain.sasl.jaas.config",
                                "org.apache.kafka.common.security.plain.PlainLoginModule required user_alice=secret;"));
        var sasl =
                new Sasl(
                        config,
                        new RealDisk(),
                        clock,
                        tasks,
                        () -> 1,
                        new Random(1),
                        "cluster",
                        () -> ClusterImage.EMPTY,
                        new SaslTest.AcceptingCustomSasl(new ArrayList<>()),
                        _ -> null,
                        _ -> {});
        authenticator = begin(sasl.listener(SaslNode.LISTENER));
        handshake(1, "PLAIN");

        RecordingSlot slot = authenticate("\0alice\0wrong");

        tasks.runForMs(4_999);
        assertThat(slot.response).isNull();
        tasks.runForMs(1);
        assertThat(slot.response).isNotNull();
    }

    @Test
    void delaysResponseToInvalidPassword() {
        handshake(1, "PLAIN");
        RecordingSlot slot = authenticate("\0alice\0wrong");
        tasks.runForMs(DELAY_MS - 1);
        assertThat(slot.response).isNull();
        assertThat(events).isEmpty();

        tasks.runForMs(1);

        var rejected = slot.body(SaslAuthenticateResponse.class);
        assertThat(rejected.errorCode()).isEqualTo(ErrorCode.SASL_AUTHENTICATION_FAILED.code());
        assertThat(rejected.errorMessage())
                .isEqualTo("Authentication failed: Invalid username or password");
        assertThat(events)
                .containsExactly(
                        "rejected: PLAIN authentication failed: invalid password for user"
                                + " \"alice\"");
        assertThat(connection.principal()).isEqualTo(Principal.ANONYMOUS);
    }

    @Test
    void unsupportedMechanismResponseListsEnabledMechanisms() {
        RecordingSlot slot = handshake(1, "GSSAPI");
        tasks.runForMs(DELAY_MS);

        var rejected = slot.body(SaslHandshakeResponse.class);
        assertThat(rejected.errorCode()).isEqualTo(ErrorCode.UNSUPPORTED_SASL_MECHANISM.code());
        assertThat(rejected.mechanisms()).containsExactlyInAnyOrder("PLAIN", "SLOW");
        assertThat(events).hasSize(1);
    }

    @Test
    void closesOnOtherRequestBeforeAuthentication() {
        RecordingSlot slot = sendMetadata();

        assertThat(slot.isIntercepted).isTrue();
        assertThat(slot.closed).isEqualTo(CloseReason.AUTHENTICATION);
    }

    @Test
    void acceptsApiVersionsOnlyOnce() {
        assertThat(send(Apis.API_VERSIONS, 0, new ApiVersionsRequest()).isIntercepted).isFalse();

        assertThat(send(Apis.API_VERSIONS, 0, new ApiVersionsRequest()).closed)
                .isEqualTo(CloseReason.AUTHENTICATION);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void respondsWithIllegalSaslStateAfterTheHandshake(boolean isReauthentication) {
        authenticator = listener(SESSION_MS);
        if (isReauthentication) {
            handshake(1, "PLAIN");
            authenticate(ALICE);
            events.clear();
        }
        handshake(1, "PLAIN");

        RecordingSlot slot = send(Apis.HEARTBEAT, 0, new HeartbeatRequest().groupId("g"));
        tasks.runForMs(DELAY_MS);

        assertThat(slot.isIntercepted).isTrue();
        assertThat(slot.body(HeartbeatResponse.class).errorCode()).isEqualTo((short) 34);
        assertThat(events)
                .containsExactly(
                        "rejected: Unexpected Kafka request of type HEARTBEAT during SASL"
                                + " authentication.");
    }

    @Test
    void acceptsApiVersionsAgainUntilTheSoftwareNameIsValid() {
        assertThat(send(Apis.API_VERSIONS, 3, new ApiVersionsRequest()).isIntercepted).isFalse();
        assertThat(send(Apis.API_VERSIONS, 3, new ApiVersionsRequest()).isIntercepted).isFalse();

        connection.software(new ClientSoftware("client", "1.0"));

        assertThat(send(Apis.API_VERSIONS, 3, new ApiVersionsRequest()).closed)
                .isEqualTo(CloseReason.AUTHENTICATION);
    }

    @Test
    void rejectsASecondHandshake() {
        handshake(1, "PLAIN");

        RecordingSlot slot = handshake(1, "PLAIN");
        tasks.runForMs(DELAY_MS);

        assertThat(slot.body(SaslHandshakeResponse.class).errorCode()).isEqualTo((short) 34);
        assertThat(events).singleElement().asString().startsWith("rejected");
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "3, 3", "99, 0"})
    void rejectsApiVersionsAfterTheHandshake(short version, short responseVersion) {
        handshake(1, "PLAIN");
        ByteBuf frame = frame(Apis.API_VERSIONS, Math.min(version, 3), new ApiVersionsRequest());

        RecordingSlot slot = send(frame.setShort(Short.BYTES, version));
        tasks.runForMs(DELAY_MS);

        assertThat(slot.body(ApiVersionsResponse.class).errorCode()).isEqualTo((short) 34);
        assertThat(requireNonNull(slot.response).bodyVersion()).isEqualTo(responseVersion);
    }

    @Test
    void doesNotParseALargeRequestAfterTheHandshake() {
        handshake(1, "PLAIN");

        RecordingSlot slot =
                send(Apis.HEARTBEAT, 0, new HeartbeatRequest().groupId("g".repeat(2_000)));
        tasks.runForMs(DELAY_MS);

        assertThat(slot.hasNoResponse).isTrue();
        assertThat(events).singleElement().asString().startsWith("rejected");
    }

    @Test
    void sendsNoResponseToAProduceWithoutAcks() {
        handshake(1, "PLAIN");

        RecordingSlot slot = send(Apis.PRODUCE, 9, new ProduceRequest().acks((short) 0));
        tasks.runForMs(DELAY_MS);

        assertThat(slot.hasNoResponse).isTrue();
        assertThat(events).singleElement().asString().startsWith("rejected");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "7fff000000000001ffff", "000c7fff00000001ffff", "000c0000"})
    void closesOnAMalformedRequestAfterTheHandshake(String hex) {
        handshake(1, "PLAIN");

        RecordingSlot slot = send(Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex)));

        assertThat(slot.closed).isEqualTo(CloseReason.MALFORMED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAIN", "SLOW"})
    void reportsAFailureBeforeTheDelay(String mechanism) {
        handshake(1, mechanism);

        authenticate("\0alice\0wrong");

        assertThat(reported)
                .containsExactly(
                        mechanism + " authentication failed: invalid password for user \"alice\"");
        assertThat(events).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "11", "001100", "00110001", "0011000900000001FFFF0000"})
    void closesOnMalformedRequestBeforeHandshake(String hex) {
        RecordingSlot slot = send(Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex)));

        assertThat(slot.isIntercepted).isTrue();
        assertThat(slot.closed).isNotNull();
    }

    @Test
    void rejectsClientAfterAuthenticationTimeout() {
        tasks.runForMs(29_999);
        assertThat(events).isEmpty();

        tasks.runForMs(1);

        assertThat(events).containsExactly("rejected: authentication timed out after 30 s");
    }

    @Test
    void waitingForWorkerDoesNotCountTowardTimeout() {
        handshake(1, "SLOW");
        workers.isBusy = true;
        RecordingSlot slot = authenticate(ALICE);
        tasks.runForMs(100_000);
        assertThat(events).isEmpty();

        workers.runQueuedTasks();

        assertThat(slot.body(SaslAuthenticateResponse.class).errorCode()).isZero();
        assertThat(events).containsExactly("open");
    }

    @Test
    void skipsVerificationForDisconnectedClient() {
        handshake(1, "SLOW");
        workers.isBusy = true;
        RecordingSlot slot = authenticate(ALICE);
        close();

        workers.runQueuedTasks();

        assertThat(verifiedTokens).isZero();
        assertThat(slot.closed).isEqualTo(CloseReason.LOST);
        assertThat(events).containsExactly("disposed");
        tasks.runForMs(100_000);
        assertThat(events).hasSize(1);
    }

    @Test
    void closesConnectionWhenMechanismThrows() {
        handshake(1, "SLOW");
        workers.isBusy = true;
        RecordingSlot slot = authenticate(THROWING_TOKEN);

        assertThatThrownBy(workers::runQueuedTasks).hasMessage("broken");
        tasks.runDue();

        assertThat(slot.closed).isEqualTo(CloseReason.BUG);
    }

    @Test
    void disposesExchangeOnReauthenticationAndClose() {
        authenticator = listener(SESSION_MS);
        handshake(1, "SLOW");
        authenticate(ALICE);
        assertThat(events).containsExactly("open");

        handshake(1, "SLOW");
        authenticate(ALICE);
        assertThat(events).containsExactly("open", "open", "disposed");

        close();
        assertThat(events).containsExactly("open", "open", "disposed", "disposed");
    }

    private void close() {
        connection.loop().execute(connection::closed);
        tasks.runDue();
    }

    @Test
    void sessionExpiresWithoutReauthentication() {
        authenticator = listener(SESSION_MS);
        handshake(1, "PLAIN");
        assertThat(authenticate(ALICE).body(SaslAuthenticateResponse.class).sessionLifetimeMs())
                .isEqualTo(SESSION_MS);
        tasks.runForMs(SESSION_MS);
        assertThat(sendMetadata().isIntercepted).isFalse();

        tasks.runForMs(1);

        assertThat(sendMetadata().closed).isEqualTo(CloseReason.SESSION_OVER);
    }

    @Test
    void reauthenticationExtendsSession() {
        authenticator = listener(SESSION_MS);
        handshake(1, "PLAIN");
        authenticate(ALICE);
        for (int i = 0; i < 3; i++) {
            tasks.runForMs(SESSION_MS + 5);
            assertThat(handshake(1, "PLAIN").isIntercepted).isTrue();
            authenticate(ALICE);
            assertThat(sendMetadata().isIntercepted).isFalse();
        }
        assertThat(handshake(1, "PLAIN").isIntercepted)
                .as("a handshake within a second of the last one")
                .isFalse();
    }

    @Test
    void reauthenticationRequiresSamePrincipalAndMechanism() {
        authenticator = listener(SESSION_MS);
        handshake(1, "PLAIN");
        authenticate(ALICE);
        handshake(1, "PLAIN");

        RecordingSlot other = authenticate(BOB);
        tasks.runForMs(DELAY_MS);

        assertThat(other.body(SaslAuthenticateResponse.class).errorMessage())
                .isEqualTo(
                        "Cannot change principals during re-authentication from User.alice:"
                                + " User.bob");
        assertThat(connection.principal()).isEqualTo(new Principal("User", "alice"));

        events.clear();
        authenticator = listener(SESSION_MS);
        handshake(1, "PLAIN");
        authenticate(ALICE);
        handshake(1, "SLOW");
        RecordingSlot slow = authenticate(ALICE);
        tasks.runForMs(DELAY_MS);
        assertThat(slow.hasNoResponse).isTrue();
        assertThat(events)
                .endsWith(
                        "rejected: SASL mechanism 'SLOW' requested by client is not supported for"
                                + " re-authentication of mechanism 'PLAIN'");
    }
}
