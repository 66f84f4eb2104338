package dev.odradek.compat.check;

import static dev.odradek.compat.check.Scenario.broken;
import static dev.odradek.compat.check.Scenario.valid;

import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.store.LocalTieredStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.example.HouseCatalog;

/// The scenarios about tiered storage.
final class TieringScenarios {
    private static final String ENABLED = "remote.log.storage.system.enable=true";
    private static final String STORE = "remote.log.storage.manager.class.name=";
    private static final String CATALOG = "remote.log.metadata.manager.class.name=";

    private TieringScenarios() {}

    static List<Scenario> all() {
        return List.of(
                broken("tiering without a store", "storage.s3.bucket.name", s -> s.set(ENABLED)),
                broken(
                        "tiering with an invalid store setting",
                        "rsm.config.chunk.size",
                        s -> directory(s).set("rsm.config.chunk.size=0")),
                broken(
                        "tiering with an invalid catalog setting",
                        "topic.num.partitions",
                        s ->
                                directory(s)
                                        .set(
                                                "rlmm.config.remote.log.metadata.topic.num.partitions=0")),
                broken(
                        "tiering with an unknown listener",
                        "remote.log.metadata.manager.listener.name",
                        s -> directory(s).set("remote.log.metadata.manager.listener.name=NONE")),
                broken(
                        "tiering with a local retention above the total",
                        "log.local.retention.ms",
                        s -> directory(s).set("log.local.retention.ms=-1")),
                broken(
                        "tiering with a missing store class",
                        "org.example.Missing",
                        s -> s.set(ENABLED, STORE + "org.example.Missing")),
                broken(
                        "tiering with a catalog class of another type",
                        "must implement",
                        s -> directory(s).set(CATALOG + "java.lang.String")),
                broken(
                        "tiering with a catalog that rejects its settings",
                        "is no URL",
                        s -> houseCatalog(s, "invalid")),
                broken(
                        "tiering disabled with records only in remote storage",
                        "only in remote storage",
                        TieringScenarios::tieredLog),
                valid("tiering with a catalog that is down", s -> houseCatalog(s, "down")),
                valid("tiering with an unreachable bucket", TieringScenarios::unreachableBucket),
                valid(
                        "tiering with Aiven's plug-in absent",
                        s ->
                                directory(s)
                                        .set(
                                                STORE
                                                        + "io.aiven.kafka.tieredstorage.RemoteStorageManager")),
                valid(
                        "tiering with a plug-in that writes files, and remote records",
                        s -> tieredLog(s).set(LocalTieredStorage.settings(s.file("remote")))));
    }

    private static Setup directory(Setup setup) throws IOException {
        return setup.set(
                ENABLED, "rsm.config.storage.root=" + Files.createDirectory(setup.file("remote")));
    }

    private static void houseCatalog(Setup setup, String database) throws IOException {
        directory(setup)
                .set(CATALOG + HouseCatalog.class.getName(), "rlmm.config.database=" + database);
    }

    private static void unreachableBucket(Setup setup) {
        setup.export("AWS_EC2_METADATA_DISABLED", true)
                .set(
                        ENABLED,
                        "rsm.config.storage.s3.bucket.name=segments",
                        "rsm.config.storage.s3.region=us-east-1",
                        "rsm.config.storage.s3.endpoint.url=http://127.0.0.1:" + Ports.free(),
                        "rsm.config.storage.s3.path.style.access.enabled=true",
                        "rsm.config.storage.aws.access.key.id=made-up-id",
                        "rsm.config.storage.aws.secret.access.key=made-up-secret");
    }

    /// Leaves a log whose first 100 records are remote, on a node that has lost its metadata.
    private static Setup tieredLog(Setup setup) throws IOException {
        setup.reformat();
        Files.createDirectory(setup.data.resolve("remote-log-index-cache"));
        setup.write(setup.data.resolve("orders-0/leader-epoch-checkpoint"), "0\n1\n0 0\n");
        setup.write(setup.data.resolve("orders-0/00000000000000000100.log"), "");
        return setup;
    }
}
