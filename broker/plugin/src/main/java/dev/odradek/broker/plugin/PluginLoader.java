package dev.odradek.broker.plugin;

import dev.odradek.broker.config.file.LocalPath;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.logging.ConfiguredLog;
import dev.odradek.broker.logging.ConfiguredLog.UnusableConfigurationException;
import dev.odradek.wire.BuildVersions;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/// Loads plug-ins, the Apache Kafka classes that they need, and the Odradek packages that link
/// against both. A plug-in finds the classes that it would find in Kafka, and can neither see nor
/// replace the node's own libraries.
final class PluginLoader extends URLClassLoader {
    static {
        registerAsParallelCapable();
    }

    /// The system property that names the directory with Apache Kafka's jars. The start script sets
    /// it.
    static final String KAFKA_PROPERTY = "odradek.kafka.jars";

    private static final String KAFKA_CLIENTS_JAR = "kafka-clients-" + BuildVersions.KAFKA + ".jar";

    private static final String KAFKA_PACKAGE = "dev.odradek.broker.plugin.kafka.";
    private static final String LOG4J_PACKAGE = "dev.odradek.broker.plugin.log4j.";

    private static final String MISSING_JARS_HINT =
            ", which have not been downloaded yet: run bin/kafka-topics.sh --version once, then"
                    + " restart";

    /// The packages that plug-ins share with the node: Odradek's own interfaces, the persistent
    /// collections that those interfaces use, logging, and compression. Compression is shared
    /// because a process can load each native library only once.
    private static final List<String> SHARED_PACKAGES =
            List.of(
                    "dev.odradek.",
                    "org.pcollections.",
                    "org.slf4j.",
                    "com.github.luben.zstd.",
                    "net.jpountz.",
                    "org.xerial.snappy.");

    /// The classes of Kafka's metrics registry, which Java agents written for Apache Kafka's broker
    /// read. The JVM loads agents with the node's class loader, so an agent looks for the registry
    /// on the class path, and plug-ins must use that same copy. The other classes of Kafka's
    /// package cannot be shared: their signatures contain types of `kafka-clients`, of which
    /// plug-ins have their own copy.
    private static final List<String> AGENT_PREFIXES =
            List.of(
                    "com.yammer.metrics.",
                    "org.apache.kafka.server.metrics.KafkaMetricsGroup",
                    "org.apache.kafka.server.metrics.KafkaYammerMetrics");

    /// One file from each jar that the registry needs.
    private static final List<String> REGISTRY_FILES =
            List.of(
                    "com/yammer/metrics/core/MetricsRegistry.class",
                    "org/apache/kafka/common/Reconfigurable.class",
                    "org/apache/kafka/server/metrics/KafkaYammerMetrics.class");

    private static final ClassLoader NODE = PluginLoader.class.getClassLoader();

    private final boolean hasAgents = hasAgentsForKafka();

    /// @param locations jars and class directories
    PluginLoader(List<URL> locations) {
        super(locations.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    /// Whether an in-process agent may be reading Apache Kafka's broker metrics. Operators who run
    /// one have added the registry and its dependencies to the class path.
    static boolean hasAgentsForKafka() {
        return System.getProperty("java.class.path", "").contains("kafka-server-common-")
                && REGISTRY_FILES.stream().allMatch(file -> NODE.getResource(file) != null)
                && ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                        .anyMatch(option -> option.startsWith("-javaagent:"));
    }

    /// Returns a loader over Kafka's jars, followed by the class path entries that are not the
    /// node's own.
    static PluginLoader ofThisProcess() {
        Path ownPath = Path.of(ownLocation());
        Path ownDirectory = Files.isDirectory(ownPath) ? ownPath : ownPath.getParent();
        List<URL> locations = new ArrayList<>();
        try {
            locations.add(ownPath.toUri().toURL());
            String kafka = System.getProperty(KAFKA_PROPERTY);
            // After an update of a clone, the directory may still hold an earlier release.
            if (kafka != null && Files.exists(Path.of(kafka, KAFKA_CLIENTS_JAR))) {
                for (Path jar : jars(Path.of(kafka))) {
                    locations.add(jar.toUri().toURL());
                }
            }
            for (String entry :
                    System.getProperty("java.class.path", "").split(File.pathSeparator)) {
                Path location = LocalPath.of(entry, "the class path");
                if (Files.exists(location) && !location.toRealPath().startsWith(ownDirectory)) {
                    locations.add(location.toUri().toURL());
                }
            }
        } catch (IOException e) {
            throw new InvalidSettingException("Cannot read the class path: " + e);
        }
        return new PluginLoader(locations);
    }

    /// Returns the jar or directory that contains this class. The location is derived from the URL
    /// of the class file, because with an AOT cache the code source names the location where the
    /// cache was built. The code source is used only if the class file is not available as a
    /// resource, as in the test broker.
    private static URI ownLocation() {
        String file = PluginLoader.class.getName().replace('.', '/') + ".class";
        URL found = NODE.getResource(file);
        if (found == null) {
            var source = PluginLoader.class.getProtectionDomain().getCodeSource();
            return URI.create(source.getLocation().toString());
        }
        String url = found.toString();
        String location = url.substring(0, url.length() - file.length());
        return URI.create(
                location.startsWith("jar:")
                        ? location.substring("jar:".length(), location.length() - "!/".length())
                        : location);
    }

    private static Iterable<Path> jars(Path directory) throws IOException {
        var jars = new TreeSet<Path>();
        try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, "*.jar")) {
            found.forEach(jars::add);
        }
        return jars;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        boolean isLinked = name.startsWith(KAFKA_PACKAGE) || name.startsWith(LOG4J_PACKAGE);
        if (!isLinked
                && (SHARED_PACKAGES.stream().anyMatch(name::startsWith)
                        || (hasAgents && AGENT_PREFIXES.stream().anyMatch(name::startsWith)))) {
            try {
                return NODE.loadClass(name);
            } catch (ClassNotFoundException _) {
                // The node does not ship this part of the library.
            }
        }
        return super.loadClass(name, resolve);
    }

    /// @param first the first plug-in that needs the adapters, for the error message
    /// @throws InvalidSettingException if Apache Kafka's jars are missing
    Adapters adapters(PluginClass first) {
        try {
            loadClass("org.apache.kafka.common.Configurable");
        } catch (ClassNotFoundException _) {
            throw new InvalidSettingException(
                    first + " needs Apache Kafka's jars" + MISSING_JARS_HINT);
        }
        try {
            return (Adapters)
                    loadClass(KAFKA_PACKAGE + "KafkaAdapters").getConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("The broker's jar is incomplete", e);
        }
    }

    /// Loads the custom logging configuration with log4j.
    ///
    /// @param changed called whenever the configuration file changes
    ConfiguredLog log(Runnable changed) throws UnusableConfigurationException {
        Thread thread = Thread.currentThread();
        ClassLoader previous = thread.getContextClassLoader();
        // Log4j finds its own components and custom appenders through the context class loader.
        thread.setContextClassLoader(this);
        try {
            loadClass("org.apache.logging.log4j.core.LoggerContext");
            var opener =
                    (ConfiguredLog.Opener)
                            loadClass(LOG4J_PACKAGE + "Log4jOpener").getConstructor().newInstance();
            return opener.open(changed);
        } catch (ClassNotFoundException _) {
            throw new UnusableConfigurationException("it needs log4j's jars" + MISSING_JARS_HINT);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("The broker's jar is incomplete", e);
        } finally {
            thread.setContextClassLoader(previous);
        }
    }
}
