package dev.odradek.broker.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.measure.Metrics;
import dev.odradek.broker.console.health.CatchUp;
import dev.odradek.broker.console.health.HealthChecks;
import dev.odradek.broker.console.health.StorageHealth;
import dev.odradek.broker.forward.ControllerChannel;
import dev.odradek.broker.forward.FakeController;
import dev.odradek.broker.metrics.text.MetricsText;
import dev.odradek.broker.net.http.HttpPages;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.Provenance;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ConsoleTest {
    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private boolean isReady;
    private boolean hasLostController;
    private boolean allowsAnonymous = true;
    private @Nullable MetricsText text = new MetricsText(new Metrics(), null, null);
    private ControllerChannel controller = ControllerChannel.NONE;
    private String response = "";

    private String get(String path, String... names) {
        return request(path, null, names);
    }

    private String request(String path, @Nullable String authorization, String... names) {
        var queue = tasks.queue("timer", 10);
        var access = TestAccess.of(allowsAnonymous, clock, queue);
        var console =
                new Console(
                        access,
                        new HealthChecks(
                                () -> isReady ? null : "the node is starting",
                                () -> StorageHealth.HEALTHY,
                                List::of,
                                List::of,
                                () -> hasLostController,
                                new CatchUp(
                                        1,
                                        () ->
                                                ClusterImage.EMPTY.withProvenance(
                                                        new Provenance(0, 1, 0)),
                                        _ -> false,
                                        () -> null),
                                tasks.pool("h", 1)),
                        () -> text,
                        () -> null,
                        new BalancerRoutes(() -> controller, queue),
                        tasks.pool("m", 1),
                        queue,
                        100);
        response = "";
        console.handle(
                TestAccess.get(
                        path,
                        names.length == 0 ? Map.of() : Map.of("names", List.of(names)),
                        authorization == null ? Map.of() : Map.of("authorization", authorization),
                        InetAddress.getLoopbackAddress()),
                new HttpPages.Responder() {
                    @Override
                    public void text(int status, String line) {
                        response += status + " " + line;
                    }

                    @Override
                    public void requireAuthentication(String line) {
                        response += "401 " + line;
                    }

                    @Override
                    public void send(int status, Map<String, String> headers, byte[] content) {
                        response += status;
                    }

                    @Override
                    public void stream(String contentType, HttpPages.Body body) {
                        var bytes = new ByteArrayOutputStream();
                        try {
                            body.writeTo(bytes);
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                        response += "200 " + bytes.toString(StandardCharsets.UTF_8);
                    }
                });
        tasks.runForMs(BalancerRoutes.TIMEOUT_MS + 1_000);
        return response;
    }

    @Test
    void nodeIsLiveBeforeItIsReady() {
        assertThat(get("/health/live")).isEqualTo("200 live");
        assertThat(get("/health/ready")).isEqualTo("503 not ready");
        assertThat(get("/health/synced")).isEqualTo("503 not synced\nthe node is starting");
        isReady = true;
        assertThat(get("/health/ready")).isEqualTo("200 ready");
        assertThat(get("/health/synced")).isEqualTo("200 synced");
        assertThat(get("/else")).startsWith("404 ");
    }

    @Test
    void lostControllerFailsOnlyTheQuorumCheck() {
        isReady = true;
        assertThat(get("/health/quorum")).isEqualTo("200 connected");
        hasLostController = true;
        assertThat(get("/health/quorum")).startsWith("503 disconnected\nno active controller");
        assertThat(get("/health/ready")).startsWith("200 ready\nno active controller");
        assertThat(get("/health/synced")).startsWith("200 synced\nno active controller");
    }

    @Test
    void namesParameterSelectsMetricNames() {
        assertThat(get("/metrics")).startsWith("200 ").contains("jvm_memory_used_bytes");
        assertThat(get("/metrics", "confluent", "kafka_exporter")).contains("jvm_threads_current");
        assertThat(get("/metrics", "kafka_exporter")).isEqualTo("200 ");
        assertThat(get("/metrics", "strimzi,confluent")).startsWith("400 ");
        assertThat(get("/metrics", "else")).startsWith("400 names= must be");
        text = null;
        assertThat(get("/metrics")).startsWith("503 ");
    }

    @Test
    void metricsRequireAuthenticationWithoutAnonymousListener() {
        allowsAnonymous = false;
        assertThat(get("/metrics")).startsWith("403 Metrics require authentication.");
        assertThat(request("/metrics", "Basic YTpi")).startsWith("401 ");
        assertThat(request("/metrics", "Basic %%%")).startsWith("401 ");
        assertThat(request("/metrics", "Bearer x")).startsWith("401 ");
        assertThat(get("/health/live")).isEqualTo("200 live");
    }

    @Test
    void balancerRoutesRequireAuthenticationLikeMetrics() {
        allowsAnonymous = false;
        for (String path : List.of("/balancer", "/balancer/plan")) {
            assertThat(get(path)).startsWith("403 Balancer reports require authentication.");
            assertThat(request(path, "Basic YTpi")).startsWith("401 ");
        }
    }

    @Test
    void balancerRoutesRespondOnceIfTheControllerIsLate() {
        var late = new ArrayList<Runnable>();
        controller = new FakeController(() -> ErrorCode.NOT_CONTROLLER, late::add);

        String timeout = get("/balancer");
        late.getFirst().run();

        assertThat(timeout).startsWith("503 The active controller is not responding");
        assertThat(response).isEqualTo(timeout);
    }

    /// The table in that script performs each operation with the keyboard only. `ConsoleIT` runs
    /// it.
    @Test
    void everyPostOperationHasKeyboardTest() throws IOException {
        Path script = Path.of("../../compat-tests/src/test/resources/console/keyboard.mjs");
        assertThat(OperationTable.rows())
                .filteredOn(OperationTable.Row::isPost)
                .extracting(row -> "async '" + row.path() + "'(keyboard) {")
                .isNotEmpty()
                .isSubsetOf(Files.readString(script).lines().map(String::strip).toList());
    }
}
