package dev.odradek.broker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.forward.QuorumChannels;
import dev.odradek.broker.net.RawClient;
import dev.odradek.broker.peer.FakePeers;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.ApiVersionsRequest;
import dev.odradek.wire.message.ApiVersionsResponse;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.InitProducerIdRequest;
import dev.odradek.wire.message.MetadataRequest;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that versions and APIs which only Kafka's schemas have do not appear on the wire. Each
/// test runs a method of [Probes] in the build of [NewerSchemas].
@Tag("extended")
class NewerSchemasTest {

    private static URLClassLoader newer;

    @BeforeAll
    static void build(@TempDir Path folder) throws Exception {
        newer = NewerSchemas.build(folder);
    }

    @AfterAll
    static void close() throws IOException {
        newer.close();
    }

    @Test
    void nodeAdvertisesTheSameVersions(@TempDir Path first, @TempDir Path second) throws Exception {
        List<String> before = Probes.advertisedVersions(first);

        assertThat(before).contains("PLAINTEXT 22: 0-" + Apis.INIT_PRODUCER_ID.highestVersion());
        assertThat(runNewer("advertisedVersions", second)).isEqualTo(before);
    }

    @Test
    void nodeRejectsTheNewVersionsAndTheNewApi(@TempDir Path root) throws Exception {
        assertThat(runNewer("responsesToNewVersions", root))
                .isEqualTo(
                        List.of(
                                "PLAINTEXT METADATA: closed",
                                "PLAINTEXT CREATE_TOPICS: closed",
                                "PLAINTEXT INIT_PRODUCER_ID: closed",
                                "CONTROLLER CREATE_TOPICS: closed",
                                "CONTROLLER FETCH: closed",
                                "new API: closed",
                                "API_VERSIONS: UNSUPPORTED_VERSION, up to "
                                        + Apis.API_VERSIONS.highestVersion()));
    }

    @Test
    void clientsSendTheSameVersions() throws Exception {
        assertThat(runNewer("sentVersions"))
                .isEqualTo(
                        List.of(
                                "API_VERSIONS " + Apis.API_VERSIONS.highestVersion(),
                                "METADATA " + Apis.METADATA.highestVersion(),
                                "CREATE_TOPICS " + Apis.CREATE_TOPICS.highestVersion(),
                                "FETCH " + Apis.FETCH.highestVersion()));
    }

    @Test
    void newVersionHasTheHeaderThatItsSchemaStates() throws Exception {
        assertThat(runNewer("metadataHeaders")).isEqualTo(List.of(1, 2, 2, 3));
    }

    private static Object runNewer(String probe, Path... roots) throws Exception {
        Class<?>[] types = roots.length == 0 ? new Class<?>[0] : new Class<?>[] {Path.class};
        Method method = newer.loadClass(Probes.class.getName()).getDeclaredMethod(probe, types);
        method.setAccessible(true);
        return method.invoke(null, (Object[]) roots);
    }

    /// Observations of the build that loads this class. They are returned in classes of the JDK,
    /// which both builds share.
    static final class Probes {

        private static final int TIMEOUT_MS = 5000;

        private Probes() {}

        static List<String> advertisedVersions(Path root) throws Exception {
            List<String> ranges = new ArrayList<>();
            try (var node = new RunningNode(root).format().start()) {
                for (String listener : List.of("PLAINTEXT", "CONTROLLER")) {
                    try (var client = new RawClient(node.port(listener))) {
                        client.send(Apis.API_VERSIONS, 0, 1, new ApiVersionsRequest());
                        for (var api : client.receive(Apis.API_VERSIONS, 0, 1).apiKeys()) {
                            ranges.add(
                                    "%s %d: %d-%d"
                                            .formatted(
                                                    listener,
                                                    api.apiKey(),
                                                    api.minVersion(),
                                                    api.maxVersion()));
                        }
                    }
                }
            }
            return ranges;
        }

        static List<String> responsesToNewVersions(Path root) throws Exception {
            try (var node = new RunningNode(root).format().start()) {
                return List.of(
                        send(node, "PLAINTEXT", Apis.METADATA, new MetadataRequest()),
                        send(node, "PLAINTEXT", Apis.CREATE_TOPICS, new CreateTopicsRequest()),
                        send(node, "PLAINTEXT", Apis.INIT_PRODUCER_ID, new InitProducerIdRequest()),
                        send(node, "CONTROLLER", Apis.CREATE_TOPICS, new CreateTopicsRequest()),
                        send(node, "CONTROLLER", Apis.FETCH, new FetchRequest()),
                        sendNewApi(node),
                        sendApiVersions(node));
            }
        }

        /// Sends a request in the highest version of its schema.
        private static String send(
                RunningNode node, String listener, Api<?, ?> api, Message request)
                throws IOException {
            try (var client = new RawClient(node.port(listener))) {
                client.send(api, request.highestVersion(), 1, request);
                return listener + " " + api + ": " + outcome(client);
            }
        }

        private static String sendNewApi(RunningNode node) throws IOException {
            try (var client = new RawClient(node.port("PLAINTEXT"))) {
                // Size, key, version, correlation ID, client ID, tags; weight, tags.
                client.sendHex(
                        "00000010 %04x 0000 00000001 ffff 00 00000007 00"
                                .formatted(NewerSchemas.NEW_API_KEY));
                return "new API: " + outcome(client);
            }
        }

        private static String outcome(RawClient client) throws IOException {
            return client.isClosedByNode() ? "closed" : "served";
        }

        private static String sendApiVersions(RunningNode node) throws IOException {
            try (var client = new RawClient(node.port("PLAINTEXT"))) {
                var request = new ApiVersionsRequest();
                client.send(Apis.API_VERSIONS, request.highestVersion(), 1, request);
                ApiVersionsResponse response = client.receive(Apis.API_VERSIONS, 0, 1);
                return "API_VERSIONS: %s, up to %d"
                        .formatted(
                                ErrorCode.of(response.errorCode()),
                                response.apiKeys().getFirst().maxVersion());
            }
        }

        /// Returns the versions sent to a simulated peer that supports every version: by the
        /// negotiation, by a shared channel, by a channel without a cap, and by the quorum.
        static List<String> sentVersions() {
            var clock = new SimClock();
            var tasks = new SimTasks(clock, new Random(1));
            var peers = new FakePeers(tasks.queue("loop", 1000));
            var channels = new PeerChannels(peers, clock, 1);
            var address = new PeerAddress("127.0.0.1", 9093);
            List<String> sent = new ArrayList<>();

            channels.channel("negotiation", address)
                    .send(Apis.METADATA, _ -> new MetadataRequest(), TIMEOUT_MS, _ -> {});
            tasks.runDue();
            sent.add(describe(peers.last().next()));

            channels.channel("shared", address)
                    .send(Apis.METADATA, _ -> new MetadataRequest(), TIMEOUT_MS, _ -> {});
            sent.add(requestAfterNegotiation(tasks, peers, Apis.METADATA));

            channels.open("uncapped", address, _ -> Short.MAX_VALUE)
                    .send(Apis.CREATE_TOPICS, _ -> new CreateTopicsRequest(), TIMEOUT_MS, _ -> {});
            sent.add(requestAfterNegotiation(tasks, peers, Apis.CREATE_TOPICS));

            var voter = new QuorumEndpoint("CONTROLLER", address.host(), address.port());
            new QuorumChannels(channels, "CONTROLLER", TIMEOUT_MS)
                    .send(2, List.of(voter), new FetchRequest(), _ -> {});
            sent.add(requestAfterNegotiation(tasks, peers, Apis.FETCH));
            return sent;
        }

        private static String requestAfterNegotiation(
                SimTasks tasks, FakePeers peers, Api<?, ?> api) {
            tasks.runDue();
            peers.last().negotiateVersions(Short.MAX_VALUE, api);
            tasks.runDue();
            return describe(peers.last().next());
        }

        private static String describe(FakePeers.Received request) {
            return request.api() + " " + request.header().requestApiVersion();
        }

        /// Returns the request header versions of Metadata 8, 9, and the two highest versions.
        static List<Integer> metadataHeaders() {
            int highest = new MetadataRequest().highestVersion();
            return List.of(8, 9, highest - 1, highest).stream()
                    .map(version -> (int) Apis.METADATA.requestHeaderVersion(version))
                    .toList();
        }
    }
}
