package dev.odradek.compat.plugins;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.NumberedTopic;
import dev.odradek.compat.store.AivenPlugin;
import dev.odradek.compat.store.LocalTieredStorage;
import dev.odradek.compat.store.S3Proxy;
import dev.odradek.compat.traffic.Topics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.provider.FileConfigProvider;
import org.example.HouseCatalog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests tiered storage with a custom `RemoteStorageManager`, a custom `RemoteLogMetadataManager`,
/// and both.
class PluginStoreIT {
    private static final String TOPIC = "orders";
    private static final int RECORDS = 3_000;

    @TempDir Path remote;
    @TempDir Path jars;

    @Test
    void customStoreWorksWithCustomCatalog() throws Exception {
        String output = tierReadAndDelete(remote, LocalTieredStorage.settings(remote), catalog());

        assertThat(output)
                .contains("uses the plug-in org.apache.kafka.server.log.remote.storage.Local")
                .contains("HouseCatalog has {broker.id=1, cluster.id=" + Node.CLUSTER_ID)
                .containsPattern("log.dir=.*, node.id=1, own=value, .*bootstrap.servers=127.0.0.1:")
                .contains("security.protocol=PLAINTEXT", "HouseCatalog is closed");
    }

    @Tag("long")
    @Test
    void customStoreWorksWithBuiltInCatalog() throws Exception {
        var _ = tierReadAndDelete(remote, LocalTieredStorage.settings(remote), Map.of());
    }

    @Tag("long")
    @Test
    void builtInStoreWorksWithCustomCatalog() throws Exception {
        var store =
                Map.of(
                        "remote.log.storage.system.enable",
                        "true",
                        "rsm.config.storage.root",
                        remote.toString());

        assertThat(tierReadAndDelete(remote, store, catalog())).contains("uses the built-in store");
    }

    @Tag("long")
    @Test
    void aivensPluginRunsIfItIsInstalled() throws Exception {
        try (S3Proxy server = S3Proxy.start("plugin-store-s3")) {
            String output =
                    tierReadAndDelete(
                            server.bucket(),
                            AivenPlugin.settings(server, 1),
                            Map.of(
                                    "odradek.remote.store",
                                    "auto",
                                    "rsm.config.chunk.size",
                                    "1000"));

            assertThat(output)
                    .contains("uses the plug-in io.aiven")
                    .doesNotContain(S3Proxy.SECRET_KEY);
        }
    }

    private Map<String, String> catalog() throws IOException {
        HouseJar.make(jars.resolve("house.jar"));
        Path secrets = Files.writeString(jars.resolve("secrets"), "key=value");
        return Map.of(
                "remote.log.metadata.manager.class.name",
                HouseCatalog.class.getName(),
                "remote.log.metadata.manager.class.path",
                jars + "/*",
                "remote.log.metadata.manager.listener.name",
                "PLAINTEXT",
                "config.providers",
                "file",
                "config.providers.file.class",
                FileConfigProvider.class.getName(),
                "rlmm.config.own",
                "${file:" + secrets + ":key}");
    }

    /// @param objects the directory in which the store keeps its objects
    /// @return the output of the node
    private static String tierReadAndDelete(
            Path objects, Map<String, String> store, Map<String, String> more) throws Exception {
        var settings = new HashMap<>(store);
        settings.putAll(more);
        settings.put("log.initial.task.delay.ms", "100");
        settings.put("log.retention.check.interval.ms", "100");
        try (Node node = Node.create("plugin-store", settings)) {
            S3Proxy.withoutInstanceMetadata(node)
                    .format(Node.Kind.ODRADEK)
                    .start(Node.Kind.ODRADEK);
            try (Admin admin = Clients.of(node.bootstrap()).admin()) {
                var configs = Map.of("remote.storage.enable", "true", "local.retention.ms", "1");
                var topic = new NewTopic(TOPIC, 1, (short) 1).configs(configs);
                admin.createTopics(List.of(topic)).all().get();
            }
            var topics = new Topics(node.bootstrap());
            var records = new NumberedTopic(node.bootstrap(), TOPIC, 1, RECORDS);
            records.write();

            var _ =
                    Await.until(
                            "all records to leave the disk",
                            () -> topics.localStart(TOPIC, 0),
                            start -> start == RECORDS);
            records.checkCommitted();
            assertThat(Folders.files(objects)).isNotEmpty();
            topics.delete(TOPIC);
            var _ = Await.until("an empty store", () -> Folders.files(objects), List::isEmpty);
            return node.stop().process().out();
        }
    }
}
