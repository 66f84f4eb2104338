package dev.odradek.broker.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.dispatch.CapturingResponder;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.GetTelemetrySubscriptionsRequest;
import dev.odradek.wire.message.GetTelemetrySubscriptionsResponse;
import dev.odradek.wire.message.PushTelemetryRequest;
import dev.odradek.wire.message.PushTelemetryResponse;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.requests.GetTelemetrySubscriptionsRequest.Builder;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.ClientMetricsManager;
import org.apache.kafka.server.metrics.ClientTelemetryExporterPlugin;
import org.junit.jupiter.api.Test;

/// Sends random subscription and push requests, both on and off schedule, to Kafka's implementation
/// and to Odradek's. The responses must be identical, including the subscription ID.
///
/// [ClientMetricsTest] covers the cases in which Kafka 4.4.0 locks a client out: a push that is too
/// large only after decompression, and the pushes after a last one that was rejected.
class ClientMetricsAgreeWithKafkaTest {
    private static final int CLIENTS = 3;
    private static final int BYTES_MAX = 2_000;

    /// Kafka does not expire inactive clients in this test, so rounds are kept shorter than the
    /// expiration time.
    private static final int STEPS = 120;

    private static final int PAUSE_MS_MAX = 400;

    private static final int ROUNDS = 10;

    private static final class Client {
        private final Uuid id;
        private ConnectionState connection;
        private int subscription;

        Client(Uuid id, ConnectionState connection) {
            this.id = id;
            this.connection = connection;
        }
    }

    /// Kafka logs a stack trace for each invalid push.
    private static final Logger KAFKA_LOG = Logger.getLogger(ClientMetricsManager.class.getName());

    @Test
    void responsesMatchKafka() throws Exception {
        KAFKA_LOG.setLevel(Level.OFF);
        Set<Short> seen = new TreeSet<>();
        new Scenario().run(Long.getLong("seed", 1), seen);
        assertThat(seen)
                .containsExactly(
                        Stream.of(
                                        ErrorCode.NONE,
                                        ErrorCode.INVALID_REQUEST,
                                        ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
                                        ErrorCode.INVALID_RECORD,
                                        ErrorCode.THROTTLING_QUOTA_EXCEEDED,
                                        ErrorCode.UNKNOWN_SUBSCRIPTION_ID,
                                        ErrorCode.TELEMETRY_TOO_LARGE)
                                .map(ErrorCode::code)
                                .toArray(Short[]::new));
    }

    private static final class Scenario {
        private final TestPushes fixture = new TestPushes();
        private final ClientMetrics ours =
                new ClientMetrics(fixture.clock, new Random(2), BYTES_MAX, 1 << 20, () -> null);
        private final GetTelemetrySubscriptionsHandler subscriptionsHandler =
                new GetTelemetrySubscriptionsHandler(ours);
        private final PushTelemetryHandler pushHandler =
                new PushTelemetryHandler(ours, fixture.tasks.pool("pushes", 1));
        private final List<byte[]> payloads = new ArrayList<>();
        private int connections;

        private final class VirtualTime implements Time {
            @Override
            public long milliseconds() {
                return fixture.clock.wallMs();
            }

            @Override
            public long nanoseconds() {
                return fixture.clock.nanoTime();
            }

            @Override
            public void sleep(long ms) {
                throw new UnsupportedOperationException();
            }

            @Override
            public void waitObject(Object object, Supplier<Boolean> condition, long deadlineMs) {
                throw new UnsupportedOperationException();
            }
        }

        /// @param seen collects the error codes of the push responses
        @SuppressWarnings("try") // Kafka's close() declares Exception.
        void run(long seed, Set<Short> seen) throws Exception {
            var random = new Random(seed);

            payloads.add(new byte[0]);
            payloads.add(new byte[BYTES_MAX + 1]);

            for (CompressionType type : CompressionType.values()) {
                payloads.add(
                        TestPushes.compressed(
                                TestPushes.metrics(TestPushes.gauge("some.gauge", 1)), type));
            }
            try (var metrics = new Metrics();
                    var theirs =
                            new ClientMetricsManager(
                                    new ClientTelemetryExporterPlugin(),
                                    BYTES_MAX,
                                    new VirtualTime(),
                                    metrics)) {
                for (int round = 0; round < ROUNDS; round++) {
                    List<Client> clients = new ArrayList<>();
                    for (int i = 0; i < CLIENTS; i++) {
                        clients.add(
                                new Client(new Uuid(i, random.nextLong()), connection(50_000 + i)));
                    }
                    for (int step = 0; step < STEPS; step++) {
                        fixture.tasks.runForMs(random.nextInt(PAUSE_MS_MAX));
                        String description = "seed " + seed + ", round " + round + ", step " + step;
                        Client client = clients.get(random.nextInt(CLIENTS));
                        switch (random.nextInt(20)) {
                            case 0 -> subscribe(theirs, random);
                            case 1 -> reconnect(theirs, client);
                            case 2, 3, 4, 5, 6, 7 -> getSubscriptions(theirs, client, description);
                            default -> seen.add(push(theirs, client, random, description));
                        }
                    }
                }
            }
        }

        private ConnectionState connection(int port) {
            return fixture.connection("h:1-h:" + port + "-loop-" + connections++);
        }

        private void reconnect(ClientMetricsManager theirs, Client client) {
            theirs.connectionDisconnectListener().onDisconnect(client.connection.id());
            client.connection.closed();
            client.connection = connection(client.connection.clientPort());
        }

        private void subscribe(ClientMetricsManager theirs, Random random) {
            String name = "s" + random.nextInt(2);
            Map<String, String> settings = new HashMap<>();
            if (random.nextInt(4) > 0) {
                settings.put("interval.ms", Integer.toString(100 + random.nextInt(2_000)));
                settings.put(
                        "metrics", random.nextInt(5) == 0 ? "*,a." : "a.,b." + random.nextInt(3));
                if (random.nextBoolean()) {
                    settings.put("match", "client_id=c.*,client_source_port=5000[01]");
                }
            }
            var properties = new Properties();
            properties.putAll(settings);
            theirs.updateSubscription(name, properties);
            fixture.subscribe(ours, name, settings);
        }

        private void getSubscriptions(
                ClientMetricsManager theirs, Client client, String description) {
            var expected =
                    theirs.processGetTelemetrySubscriptionRequest(
                                    new Builder(
                                                    new GetTelemetrySubscriptionsRequestData()
                                                            .setClientInstanceId(kafka(client.id)),
                                                    true)
                                            .build(),
                                    context(client, ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS))
                            .data();
            var reply = new CapturingResponder<GetTelemetrySubscriptionsResponse>();
            subscriptionsHandler.handle(
                    TestPushes.request(client.connection, "c1"),
                    new GetTelemetrySubscriptionsRequest().clientInstanceId(client.id),
                    reply);
            GetTelemetrySubscriptionsResponse response = reply.get();

            assertThat(
                            List.of(
                                    response.errorCode(),
                                    kafka(response.clientInstanceId()),
                                    response.subscriptionId(),
                                    response.acceptedCompressionTypes(),
                                    response.pushIntervalMs(),
                                    response.telemetryMaxBytes(),
                                    response.deltaTemporality(),
                                    response.requestedMetrics()))
                    .as(description)
                    .isEqualTo(
                            List.of(
                                    expected.errorCode(),
                                    expected.clientInstanceId(),
                                    expected.subscriptionId(),
                                    expected.acceptedCompressionTypes(),
                                    expected.pushIntervalMs(),
                                    expected.telemetryMaxBytes(),
                                    expected.deltaTemporality(),
                                    expected.requestedMetrics()));
            if (response.errorCode() == 0) {
                client.subscription = response.subscriptionId();
            }
        }

        private short push(
                ClientMetricsManager theirs, Client client, Random random, String description) {
            int payload = random.nextInt(payloads.size());
            byte[] metrics = payloads.get(payload);
            // Use the payload's actual codec, or occasionally gzip by mistake.
            byte codec =
                    (byte)
                            switch (payload) {
                                case 0, 1 -> random.nextInt(6);

                                default -> random.nextInt(8) == 0 ? 1 : payload - 2;
                            };
            boolean terminating = random.nextInt(12) == 0;
            Uuid id = random.nextInt(30) == 0 ? new Uuid(0, random.nextInt(2)) : client.id;
            var theirRequest =
                    new org.apache.kafka.common.requests.PushTelemetryRequest.Builder(
                                    new PushTelemetryRequestData()
                                            .setClientInstanceId(kafka(id))
                                            .setSubscriptionId(client.subscription)
                                            .setTerminating(terminating)
                                            .setCompressionType(codec)
                                            .setMetrics(ByteBuffer.wrap(metrics)),
                                    true)
                            .build();
            short expected =
                    theirs.processPushTelemetryRequest(
                                    theirRequest, context(client, ApiKeys.PUSH_TELEMETRY))
                            .data()
                            .errorCode();
            var reply = new CapturingResponder<PushTelemetryResponse>();
            pushHandler.handle(
                    TestPushes.request(client.connection, "c1"),
                    new PushTelemetryRequest()
                            .clientInstanceId(id)
                            .subscriptionId(client.subscription)
                            .terminating(terminating)
                            .compressionType(codec)
                            .metrics(metrics),
                    reply);
            fixture.tasks.runDue();

            assertThat(reply.get().errorCode()).as(description).isEqualTo(expected);
            if (terminating) {
                reconnect(theirs, client);
            }
            return expected;
        }
    }

    private static org.apache.kafka.common.Uuid kafka(Uuid id) {
        return new org.apache.kafka.common.Uuid(
                id.mostSignificantBits(), id.leastSignificantBits());
    }

    private static RequestContext context(Client client, ApiKeys api) {
        return new RequestContext(
                new RequestHeader(api, (short) 0, "c1", 1),
                client.connection.id(),
                InetAddress.getLoopbackAddress(),
                Optional.of(client.connection.clientPort()),
                KafkaPrincipal.ANONYMOUS,
                new ListenerName("PLAINTEXT"),
                SecurityProtocol.PLAINTEXT,
                new ClientInformation("unknown", "unknown"),
                false);
    }
}
