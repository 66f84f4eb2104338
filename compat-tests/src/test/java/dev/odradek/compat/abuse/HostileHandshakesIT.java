package dev.odradek.compat.abuse;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.clients.programs.Produce;
import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Certificates;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.SaslLogin;
import dev.odradek.compat.traffic.Latencies;
import dev.odradek.compat.traffic.TimedLoad;
import dev.odradek.compat.traffic.TimedReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Clients that never finish the TLS handshake or authentication are disconnected after a timeout,
/// and clients that use the wrong protocol immediately. Existing and new clients are still served.
@Tag("alone")
@Tag("long")
class HostileHandshakesIT {
    private static final Node.Kind KIND = Node.Kind.underTest();
    private static final String ENCRYPTED = "ENCRYPTED";
    private static final String PLAIN = "PLAIN";
    private static final SaslLogin ALICE = new SaslLogin("SCRAM-SHA-256", "alice", "alice-secret");
    private static final int UNFINISHED = 5_000;
    private static final int WRONG = 200;
    private static final int RECORDS_PER_SECOND = 200;
    private static final TimedLoad.Plan LOAD =
            new TimedLoad.Plan("paced", 1, 1, RECORDS_PER_SECOND, 100);
    private static final int WARM_UP = 400;
    private static final int BASELINE = 400;
    // Odradek allows 30 s and checks once per second. Apache Kafka applies only its idle connection
    // timeout.
    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(32);
    private static final Duration REJECT_TIMEOUT = Duration.ofSeconds(10);

    private final Certificates certificates =
            Certificates.make(Home.work().resolve("handshakes-certificates"), "node");

    @Test
    void closesUnfinishedHandshakesWithoutAffectingOtherClients() {
        try (Node node = Node.create("handshakes", settings())) {
            var user = new ArrayList<String>(List.of("--standalone"));
            user.addAll(ALICE.addScram());
            node.format(KIND, user).start(KIND);
            HostileConnections.require(UNFINISHED + 2 * WRONG, node.process().pid());
            var clients = Clients.of(node.bootstrap(ENCRYPTED)).with(login());
            try (var load = new TimedLoad(clients, LOAD);
                    var reader = new TimedReader(clients, load)) {
                load.awaitSent(WARM_UP + BASELINE);
                abuse(node, load, reader);
            }
        }
    }

    private Map<String, String> settings() {
        var settings = new TreeMap<>(certificates.settings("node"));
        settings.put(
                "listener.security.protocol.map",
                "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,ENCRYPTED:SASL_SSL,PLAIN:SASL_PLAINTEXT");
        settings.put("sasl.enabled.mechanisms", ALICE.mechanism());
        settings.put(ALICE.setting(ENCRYPTED), ALICE.jaas(Map.of()));
        settings.put(ALICE.setting(PLAIN), ALICE.jaas(Map.of()));
        // With the default backlog of 50, the kernel would keep most connections waiting.
        settings.put("socket.listen.backlog.size", "4096");
        return settings;
    }

    private Map<String, String> login() {
        var login = new TreeMap<>(ALICE.settings());
        login.putAll(certificates.trust());
        login.put("security.protocol", "SASL_SSL");
        return login;
    }

    private void abuse(Node node, TimedLoad load, TimedReader reader) {
        int encrypted = node.port(ENCRYPTED);
        int plain = node.port(PLAIN);
        byte[] hello = Openings.clientHello();
        byte[] half = Arrays.copyOf(hello, hello.length / 2);
        byte[] token = Openings.login(ALICE.mechanism(), "n,,n=alice,r=nonce");
        byte[] other = Openings.login("CRAM-MD5", "");
        byte[] http = "GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
        int first = load.sent();
        long beginning = System.nanoTime();
        try (var silent = HostileConnections.silent(encrypted, UNFINISHED / 5);
                var halfHello = HostileConnections.sending(encrypted, UNFINISHED / 5, half);
                var unanswered = HostileConnections.sending(encrypted, UNFINISHED / 5, hello);
                var unknown = HostileConnections.silent(plain, UNFINISHED / 5);
                var halfLogin = HostileConnections.sending(plain, UNFINISHED / 5, token);
                var slow = new SlowSender(plain);
                var noTls = HostileConnections.sending(encrypted, WRONG, http);
                var noMechanism = HostileConnections.sending(plain, WRONG, other)) {
            List<HostileConnections> unfinished =
                    List.of(silent, halfHello, unanswered, unknown, halfLogin);
            long connectedMs = since(beginning);
            int wrongLeft =
                    Await.within(REJECT_TIMEOUT)
                            .settled(
                                    "the rejections",
                                    () -> noTls.stillOpen() + noMechanism.stillOpen(),
                                    count -> count == 0);
            int open = open(unfinished);
            long newcomerMs = newcomer(node);
            if (KIND == Node.Kind.ODRADEK) {
                Await.within(HANDSHAKE_TIMEOUT)
                        .until(
                                "the unfinished handshakes are closed",
                                () -> open(unfinished) == 0 && slow.isDisconnected());
            }
            long closedMs = since(beginning);
            int left = open(unfinished);
            int end = load.sent();
            reader.finish();

            Latencies before = load.latencies(WARM_UP, WARM_UP + BASELINE);
            Latencies meanwhile = load.latencies(first, end);
            System.out.printf(
                    Locale.ROOT,
                    "%d unfinished handshakes and authentications on %s, connected in %d ms:"
                            + " acknowledged %s (before: %s); a new client produced its first"
                            + " record in %d ms; after %d ms %d were open%n",
                    UNFINISHED,
                    KIND,
                    connectedMs,
                    meanwhile,
                    before,
                    newcomerMs,
                    closedMs,
                    left);
            assertThat(open)
                    .as("open unfinished handshakes, before the timeout")
                    .isEqualTo(UNFINISHED);
            assertThat(wrongLeft)
                    .as("open connections without TLS or with an unsupported mechanism")
                    .isZero();
            assertThat(meanwhile.quantileMs(1)).as("every record is acknowledged").isFinite();
            assertThat(reader.latencies(0, end).quantileMs(1)).isFinite();
            if (KIND == Node.Kind.ODRADEK) {
                assertThat(left).as("open unfinished handshakes, after the timeout").isZero();
                assertThat(slow.isDisconnected())
                        .as("slow authentication is disconnected after the timeout")
                        .isTrue();
            }
        }
    }

    private static int open(List<HostileConnections> all) {
        return all.stream().mapToInt(HostileConnections::stillOpen).sum();
    }

    /// Returns the time in ms until a new client's first record is acknowledged.
    private long newcomer(Node node) {
        long beginning = System.nanoTime();
        var task = new Properties();
        task.putAll(login());
        task.put("bootstrap.servers", node.bootstrap(ENCRYPTED));
        task.put("topic", "newcomer");
        task.put("from", "0");
        task.put("count", "1");
        task.put("partitions", "1");
        assertThat(new Produce().apply(task)).containsEntry("acknowledged", "1");
        return since(beginning);
    }

    private static long since(long nanoTime) {
        return Duration.ofNanos(System.nanoTime() - nanoTime).toMillis();
    }
}
