package dev.odradek.broker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.net.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Browses records that a whole node has only in remote storage.
class RemoteRecordsConsoleTest {
    private static final int PARTITIONS = 12;

    @TempDir Path root;

    @Test
    void showsTheRemoteRecordsOfAllPartitions() throws Exception {
        var node =
                new RunningNode(root)
                        .with("remote.log.storage.system.enable", "true")
                        .with(
                                "rsm.config.storage.root",
                                Files.createDirectory(root.resolve("remote")).toString())
                        .with("rlmm.config.remote.log.metadata.topic.num.partitions", "1")
                        .with("rlmm.config.remote.log.metadata.topic.replication.factor", "1")
                        .with("remote.log.reader.threads", "1")
                        .with("log.local.retention.ms", "1")
                        .with("log.initial.task.delay.ms", "100")
                        .with("log.retention.check.interval.ms", "100");
        ConsoleBrowser browser = ConsoleBrowser.of(node);
        try (node) {
            node.format().start();
            browser.awaitOpen();
            String topic =
                    "{'name':'orders','partitions':%d,'configs':{'remote.storage.enable':'true'}}";
            assertThat(browser.post("topics/create", topic.formatted(PARTITIONS)).status())
                    .isEqualTo(200);
            for (int i = 0; i < PARTITIONS; i++) {
                String record = "{'topic':'orders','partition':%d,'value':{'text':'v'}}";
                assertThat(browser.post("records/produce", record.formatted(i)).status())
                        .isEqualTo(200);
            }
            for (int i = 0; i < PARTITIONS; i++) {
                Path segment =
                        node.config()
                                .logDirs()
                                .getFirst()
                                .resolve("orders-%d/%020d.log".formatted(i, 0));
                TestNode.await(segment + " is deleted", () -> !Files.exists(segment));
            }

            assertThat(browser.get("records?topic=orders&last=1&limit=100").list("records"))
                    .hasSize(PARTITIONS)
                    .allMatch(each -> Map.of("text", "v").equals(((Map<?, ?>) each).get("value")));
        }
    }
}
