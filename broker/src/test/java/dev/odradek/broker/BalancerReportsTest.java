package dev.odradek.broker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.json.Json;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Operates the balancer through the HTTP ports of a running cluster.
class BalancerReportsTest {
    @TempDir Path root;

    @Test
    void everyNodeShowsThePlanOfTheActiveController() throws Exception {
        try (var cluster = new RunningCluster(root, 3)) {
            var browsers = new ArrayList<ConsoleBrowser>();
            for (int id = 1; id <= 3; id++) {
                browsers.add(ConsoleBrowser.of(cluster.node(id)));
            }
            cluster.start().createTopic("orders", 3, 2);
            for (ConsoleBrowser each : browsers) {
                each.awaitOpen();
                assertThat(json(each, "/balancer")).containsEntry("mode", "off");
                assertThat(get(each, "/balancer/plan").body()).contains("The balancer is off");
            }
            ConsoleBrowser browser = browsers.getFirst();

            // The result must not depend on how full this machine's disk is.
            set(browser, "disk.percent", "100");
            set(browser, "mode", "advise");
            assertThat(browser.post("balancer/drain", "{'broker':3}").status()).isEqualTo(200);
            awaitStatus(browser, "plannedMoves", 2L);
            for (ConsoleBrowser each : browsers) {
                assertThat((List<?>) json(each, "/balancer/plan").get("partitions"))
                        .hasSize(2)
                        .allSatisfy(move ->
                                assertThat(field(move, "replicas"))
                                        .isIn(List.of(1L, 2L), List.of(2L, 1L)));
                assertThat(each.get("balancer").list("planned"))
                        .hasSize(2)
                        .allSatisfy(move -> assertThat(field(move, "goal")).isEqualTo("drain"));
            }

            explainsImpossibleDrain(browser);

            set(browser, "mode", "heal");
            RunningCluster.await(
                    "broker 3 is empty",
                    () ->
                            field(browser.get("balancer").list("brokers").getLast(), "replicas")
                                    .equals(0L));
            // Moving a leadership ahead of its replica counts as a further move.
            assertThat((Long) browser.get("balancer").at("finishedMoves")).isBetween(2L, 4L);

            assertThat(browser.post("balancer/drain", "{'broker':3,'stop':true}").status())
                    .isEqualTo(200);
            awaitStatus(browser, "drain", List.of());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void editsTheDrainListOfThePropertiesFile(boolean stops) throws Exception {
        try (var cluster = new RunningCluster(root, 1)) {
            var browser = ConsoleBrowser.of(cluster.node(1).with("odradek.balancer.drain", "7"));
            cluster.start();
            browser.awaitOpen();

            browser.post("balancer/drain", stops ? "{'broker':7,'stop':true}" : "{'broker':1}");

            awaitStatus(browser, "drain", stops ? List.of() : List.of(1L, 7L));
        }
    }

    private static void explainsImpossibleDrain(ConsoleBrowser browser) throws Exception {
        assertThat(browser.post("balancer/drain", "{'broker':9}").at("message"))
                .isEqualTo("Broker 9 is not registered");
        assertThat(browser.post("balancer/drain", "{'broker':2}").status()).isEqualTo(200);
        awaitStatus(browser, "plannedMoves", 0L);
        ConsoleBrowser.Response blocked = browser.get("balancer");
        assertThat(blocked.at("drain")).isEqualTo(List.of(2L, 3L));
        assertThat(blocked.list("obstacles"))
                .anySatisfy(obstacle ->
                        assertThat(field(obstacle, "explanation").toString())
                                .contains("replication factor"));
        assertThat(browser.post("balancer/drain", "{'broker':2,'stop':true}").status())
                .isEqualTo(200);
    }

    private static void set(ConsoleBrowser browser, String name, String value) throws Exception {
        String change =
                "{'type':'broker','set':{'odradek.balancer.%s':'%s'}}".formatted(name, value);
        assertThat(browser.post("configs/alter", change).status()).isEqualTo(200);
    }

    private static void awaitStatus(ConsoleBrowser browser, String name, Object value)
            throws Exception {
        RunningCluster.await(
                name + " is " + value, () -> value.equals(browser.get("balancer").at(name)));
    }

    private static Object field(Object object, String name) {
        return new ConsoleBrowser.Response(200, Map.of("object", object)).at("object", name);
    }

    private static HttpResponse<String> get(ConsoleBrowser browser, String path) throws Exception {
        return browser.send(browser.request(path));
    }

    private static Map<String, Object> json(ConsoleBrowser browser, String path) throws Exception {
        HttpResponse<String> response = get(browser, path);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return Json.object(response.body());
    }
}
