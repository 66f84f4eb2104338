package dev.odradek.broker;

import static dev.odradek.broker.RunningCluster.await;
import static dev.odradek.metadata.ConfigResource.Type.BROKER;
import static dev.odradek.metadata.ConfigResource.Type.TOPIC;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.table.QuorumSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests `/health/synced` on three nodes. `SyncedHealthIT` covers crashes and dedicated
/// controllers.
class SyncedHealthTest {
    private static final String SYNCED = "200 synced\n";

    private final Map<Integer, ConsoleBrowser> http = new HashMap<>();
    private Path root;
    private RunningCluster cluster;

    @BeforeEach
    void configure(@TempDir Path directory) throws IOException {
        root = directory;
        cluster = new RunningCluster(root, 3).with("replica.fetch.max.bytes", "1024");
        for (int id = 1; id <= 3; id++) {
            http.put(id, ConsoleBrowser.of(cluster.node(id)));
        }
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
    }

    private String health(int id, String check) throws Exception {
        ConsoleBrowser browser = requireNonNull(http.get(id));
        var response = browser.awaitOpen().send(browser.request("/health/" + check));
        return response.statusCode() + " " + response.body();
    }

    private void awaitSynced(int id) throws Exception {
        await("node " + id + " is synced", () -> health(id, "synced").startsWith(SYNCED));
    }

    private void throttle(long bytesPerSecond) throws Exception {
        String name = "leader.replication.throttled.rate";
        cluster.node(1).alterConfig(BROKER, "", name, Long.toString(bytesPerSecond));
    }

    @Test
    void restartedBrokerIsSyncedOnceItIsInTheIsr() throws Exception {
        cluster.start().createTopic("secret", 1, 3);
        cluster.node(1).alterConfig(TOPIC, "secret", "leader.replication.throttled.replicas", "*");
        throttle(1);
        awaitSynced(3);

        cluster.node(3).stop();
        RunningNode leader = cluster.node(cluster.leader("secret", 0));
        for (int i = 0; i < 5; i++) {
            assertThat(leader.produce("secret", 0, -1, null, new byte[50_000]).errorCode())
                    .isZero();
        }
        assertThat(health(1, "synced")).as("while another node is down").isEqualTo(SYNCED);
        cluster.node(3).start();

        assertThat(health(3, "ready")).isEqualTo("200 ready\n");
        assertThat(health(3, "synced"))
                .startsWith("503 not synced\n")
                .endsWith("1 of 1 replicas are not in the ISR\n");

        throttle(Integer.MAX_VALUE);
        awaitSynced(3);
    }

    @Test
    void offlineDirectoryDoesNotBlock() throws Exception {
        Path second = root.resolve("second");
        cluster.node(2).with("log.dirs", cluster.node(2).directory + "," + second);
        cluster.start().createTopic("t", 6, 2);
        cluster.node(2).stop();
        Files.move(second, root.resolve("unmounted"));
        Files.createFile(second);
        cluster.node(2).start();

        awaitSynced(2);
        assertThat(health(2, "synced")).contains(second + " is offline");
    }

    @Test
    void controllerWithAutoJoinIsSyncedOnceItIsAVoter() throws Exception {
        String first =
                cluster.node(1).config().get(QuorumSettings.CONTROLLER_QUORUM_VOTERS).getFirst();
        cluster.with("controller.quorum.voters", "")
                .with("controller.quorum.bootstrap.servers", first.substring("1@".length()));
        cluster.node(1).format("--standalone").start();
        // A controller waits for one fetch timeout before it asks to join.
        String timeout = "controller.quorum.fetch.timeout.ms";
        RunningNode joining =
                cluster.node(2)
                        .with("controller.quorum.auto.join.enable", "true")
                        .with(timeout, "3600000");
        joining.format("--no-initial-controllers").start();

        String waiting = "503 not synced\nthe controller has not joined the quorum yet\n";
        await("node 2 waits to join", () -> health(2, "synced").equals(waiting));

        joining.with(timeout, "2000").restart();
        awaitSynced(2);
    }
}
