package dev.odradek.compat.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.odradek.compat.harness.Child;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Renders the chart against a stand-in for the API server, in which its `lookup` calls find an
/// installation.
class ChartUpgradeTest {
    private static final String CORE = "/api/v1/namespaces/default/";
    private static final String SETS = "/apis/apps/v1/namespaces/default/statefulsets";
    private static final String BROKERS =
            """
            {"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "odradek-broker"},
             "status": {"replicas": 4},
             "spec": {"replicas": 4, "volumeClaimTemplates": [{}],
              "template": {"spec": {"securityContext": {"runAsUser": 1000}}},
              "selector": {"matchLabels": {"app.kubernetes.io/name": "odradek",
               "app.kubernetes.io/instance": "odradek", "app.kubernetes.io/component": "broker"}}}}
            """;

    private final Map<String, String> responses = new ConcurrentHashMap<>();
    private HttpServer server;

    @BeforeEach
    void startServer() throws IOException {
        responses.put(
                "/version", "{\"major\": \"1\", \"minor\": \"34\", \"gitVersion\": \"v1.34.0\"}");
        responses.put(
                "/api/v1",
                resources("Pod", "ConfigMap", "Secret", "Service", "PersistentVolumeClaim"));
        responses.put("/apis/apps/v1", resources("StatefulSet"));
        responses.put(SETS, list(BROKERS));
        responses.put(SETS + "/odradek-broker", BROKERS);
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", this::respond);
        server.start();
    }

    @AfterEach
    void stopServer() {
        server.stop(0);
    }

    @Test
    void checksForReplicasOnlyWhenBrokersAreRemoved() {
        assertThat(render("--set=brokers.count=3"))
                .contains("helm.sh/hook: pre-upgrade")
                .doesNotContain("name: FIRST_REMOVED_HOST");
        assertThat(render("--set=brokers.count=4")).doesNotContain("kind: Job");
        assertThat(render("--set=brokers.count=3,scaleDown.check=never"))
                .doesNotContain("kind: Job");
    }

    /// The chart's first release has no hash in the name.
    @ParameterizedTest
    @ValueSource(strings = {"odradek-broker", "odradek-broker-0123456789"})
    void keepsAConfigurationWhileAPodMountsIt(String name) {
        responses.put(
                CORE + "configmaps/" + name,
                """
                {"apiVersion": "v1", "kind": "ConfigMap", "data": {"server.properties": "earlier=1"},
                 "metadata": {"labels": {"app.kubernetes.io/name": "odradek"}}}
                """);
        assertThat(render("--is-upgrade")).doesNotContain("earlier=1");

        String pod =
                """
                {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "odradek-broker-%d"},
                 "spec": {"volumes": [{"name": "config", "configMap": {"name": "%s"}}]}}
                """;
        responses.put(CORE + "pods", list(pod.formatted(0, name), pod.formatted(1, name)));

        assertThat(render("--is-upgrade"))
                .containsOnlyOnce("earlier=1")
                .contains("kind: ConfigMap\nmetadata:\n  name: " + name + "\n");
    }

    @Test
    void keepsTheUserThatOpenShiftHasAdmitted() {
        assertThat(render("--api-versions=security.openshift.io/v1")).contains("runAsUser: 1000");
    }

    @Test
    void rejectsAnotherName() {
        assertThat(template("--set=fullnameOverride=other").err())
                .contains("restore fullnameOverride");
    }

    @Test
    void rejectsAnotherLoadBalancerClass() {
        responses.put(
                CORE + "services/odradek-external",
                """
                {"apiVersion": "v1", "kind": "Service", "spec": {"type": "LoadBalancer", "loadBalancerClass": "a"}}
                """);
        String values =
                "--set=external.type=LoadBalancer,external.host=k{id},external.loadBalancerClass=";

        assertThat(render(values + "a")).contains("loadBalancerClass: \"a\"");
        assertThat(template(values + "b").err()).contains("delete the external Services");
    }

    private String render(String option) {
        return Chart.succeeded(template(option));
    }

    /// Helm 4 would also validate the objects, which needs a real API server.
    private Child.Ended template(String option) {
        return Chart.run(
                "helm3",
                "template",
                "--name-template=odradek",
                "--namespace=default",
                "--dry-run=server",
                "--kubeconfig=/dev/null",
                "--kube-apiserver=http://127.0.0.1:" + server.getAddress().getPort(),
                option);
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            String body = responses.get(exchange.getRequestURI().getPath());
            if (body == null) {
                exchange.sendResponseHeaders(404, -1);
                return;
            }
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
        }
    }

    private static String resources(String... kinds) {
        return Stream.of(kinds)
                .map(kind ->
                        "{\"kind\": \"%s\", \"name\": \"%ss\", \"namespaced\": true}"
                                .formatted(kind, kind.toLowerCase(Locale.ROOT)))
                .collect(Collectors.joining(",", "{\"resources\": [", "]}"));
    }

    private static String list(String... items) {
        return "{\"apiVersion\": \"v1\", \"kind\": \"List\", \"items\": ["
                + String.join(",", items)
                + "]}";
    }
}
