package dev.odradek.compat.store;

import dev.odradek.compat.harness.Downloads;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.tools.ToolProvider;

/// Aiven's tiered storage plug-in, with which Apache Kafka uses S3. Its S3 back end is not
/// published in Maven Central, so a small one is compiled from `compat-tests/store/S3Storage.java`.
public final class AivenPlugin {
    /// The storage tool's arguments for a cluster that [#KAFKA_VERSION] can join.
    public static final List<String> FORMAT_ARGUMENTS = List.of("--release-version", "4.3");

    /// The newest release that can load the plug-in, which uses a class that Kafka 4.4 has moved.
    private static final String KAFKA_VERSION = "4.3.2";

    private static final String PACKAGE = "io.aiven.kafka.tieredstorage.";
    private static final int MIB = 1024 * 1024;

    private AivenPlugin() {}

    /// Returns settings that work for both brokers: Apache Kafka runs the plug-in, and Odradek its
    /// built-in store.
    ///
    /// @param replicas the replication factor of the metadata topic
    public static Map<String, String> settings(S3Proxy store, int replicas) {
        var settings = new TreeMap<>(store.settings());
        settings.put("odradek.remote.store", "builtin");
        settings.put("remote.log.storage.manager.class.name", PACKAGE + "RemoteStorageManager");
        settings.put("remote.log.storage.manager.class.path", classPath());
        settings.put("remote.log.metadata.manager.listener.name", "PLAINTEXT");
        settings.put(
                "rlmm.config.remote.log.metadata.topic.replication.factor",
                Integer.toString(replicas));
        settings.put(
                "rlmm.config.remote.log.metadata.topic.min.isr",
                Integer.toString(Math.min(2, replicas)));
        settings.put("rsm.config.storage.backend.class", PACKAGE + "storage.s3.S3Storage");
        settings.put("rsm.config.chunk.size", Integer.toString(4 * MIB));
        return settings;
    }

    /// Makes the node run a release that can load the plug-in whenever it runs Apache Kafka.
    public static Node installKafkaOn(Node node) {
        Path jars =
                Downloads.dependencies(
                        Home.remoteStore().resolve(KAFKA_VERSION),
                        "compat-tests/kafka/pom.xml",
                        "-Dkafka.version=" + KAFKA_VERSION);
        return node.kafkaInstallation(Path.of(Home.java()), jars);
    }

    /// Returns the settings of the plug-in's chunk cache and prefetching, which are off by default.
    public static Map<String, String> cacheSettings() {
        return Map.of(
                "rsm.config.fetch.chunk.cache.class",
                PACKAGE + "fetch.cache.MemoryChunkCache",
                "rsm.config.fetch.chunk.cache.size",
                Integer.toString(256 * MIB),
                "rsm.config.fetch.chunk.cache.prefetch.max.size",
                Integer.toString(16 * MIB),
                "rsm.config.fetch.chunk.cache.thread.pool.size",
                "16");
    }

    private static String classPath() {
        Path jars = Downloads.profile("aiven");
        Path classes =
                Downloads.createOnce(
                        Home.remoteStore().resolve("aiven-s3"), target -> compile(jars, target));
        return jars + "/*" + File.pathSeparator + classes;
    }

    private static void compile(Path jars, Path classes) {
        var classPath = new StringBuilder(Home.kafkaClassPath());
        Folders.walk(jars).forEach(jar -> classPath.append(File.pathSeparator).append(jar));
        Path source = Home.checkout().resolve("compat-tests/store/S3Storage.java");
        var output = new ByteArrayOutputStream();
        int status =
                ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                output,
                                output,
                                "-proc:none",
                                "--release",
                                "17",
                                "-cp",
                                classPath.toString(),
                                "-d",
                                classes.toString(),
                                source.toString());
        if (status != 0) {
            throw new AssertionError(
                    "Failed to compile " + source + "\n" + output.toString(StandardCharsets.UTF_8));
        }
    }
}
