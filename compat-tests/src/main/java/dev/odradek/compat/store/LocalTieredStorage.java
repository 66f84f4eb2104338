package dev.odradek.compat.store;

import dev.odradek.compat.harness.Downloads;
import java.nio.file.Path;
import java.util.Map;

/// The `RemoteStorageManager` of Apache Kafka's own tests, which keeps segments in a directory.
public final class LocalTieredStorage {
    private LocalTieredStorage() {}

    /// Returns the broker settings that enable tiered storage in the directory.
    public static Map<String, String> settings(Path directory) {
        Path jars = Downloads.profile("local-tiered-storage");
        return Map.of(
                "remote.log.storage.system.enable",
                "true",
                "remote.log.storage.manager.class.name",
                "org.apache.kafka.server.log.remote.storage.LocalTieredStorage",
                "remote.log.storage.manager.class.path",
                jars + "/*",
                "rsm.config.dir",
                directory.toString());
    }
}
