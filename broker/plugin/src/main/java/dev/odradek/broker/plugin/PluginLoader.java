package dev.odradek.broker.plugin;

import dev.odradek.broker.config.file.LocalPath;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.logging.ConfiguredLog;
import dev.odradek.broker.logging.ConfiguredLog.UnusableConfigurationException;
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

/// Loads the classes of users, those of Apache Kafka that they need, and the packages of ours that
/// are linked with both. A user's class finds what it would find in Kafka, and neither sees the
/// node's own libraries nor can replace one.
final class PluginLoader extends URLClassLoader {
    static {
        registerAsParallelCapable();
    }

    /// Folder with Apache Kafka's jars; the start script says it.
    private static final String KAFKA_PROPERTY = "odradek.kafka.jars";

    private static final String KAFKA_PACKAGE = "dev.odradek.broker.plugin.kafka.";
    private static final String LOG4J_PACKAGE = "dev.odradek.broker.plugin.log4j.";

    private static final String FETCH_JARS =
            ", which are not here yet: run bin/kafka-topics.sh --version once, then start again";

    /// What users' classes share with the node: the interfaces between both with the persistent
    /// maps in them, the log, and compression, whose native libraries a process can load only once.
    private static final List<String> SHARED =
            List.of(
                    "dev.odradek.",
                    "org.pcollections.",
                    "org.slf4j.",
                    "com.github.luben.zstd.",
                    "net.jpountz.",
                    "org.xerial.snappy.");

    /// The registry of metrics that agents for Apache Kafka's broker read. The JVM loads agents
    /// like the node, so they look for it in the class path.
    private static final List<String> OF_AGENTS =
            List.of("com.yammer.metrics.", "org.apache.kafka.server.metrics.");

    private static final ClassLoader NODE = PluginLoader.class.getClassLoader();

    private final boolean hasAgents = hasAgentsForKafka();

    /// @param places jars and folders of classes
    PluginLoader(List<URL> places) {
        super(places.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    /// Whether there may be an agent that reads the metrics of Apache Kafka's broker within its
    /// process: whoever runs one has added the jar with their registry to the class path.
    static boolean hasAgentsForKafka() {
        return System.getProperty("java.class.path", "").contains("kafka-server-common-")
                && ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                        .anyMatch(option -> option.startsWith("-javaagent:"));
    }

    /// Kafka's jars, then what the class path has beside the node's own.
    static PluginLoader ofThisProcess() {
        Path ours = Path.of(ownPlace());
        Path oursAll = Files.isDirectory(ours) ? ours : ours.getParent();
        List<URL> places = new ArrayList<>();
        try {
            places.add(ours.toUri().toURL());
            String kafka = System.getProperty(KAFKA_PROPERTY);
            if (kafka != null && Files.isDirectory(Path.of(kafka))) {
                for (Path jar : jars(Path.of(kafka))) {
                    places.add(jar.toUri().toURL());
                }
            }
            for (String entry :
                    System.getProperty("java.class.path", "").split(File.pathSeparator)) {
                Path place = LocalPath.of(entry, "the class path");
                if (Files.exists(place) && !place.toRealPath().startsWith(oursAll)) {
                    places.add(place.toUri().toURL());
                }
            }
        } catch (IOException e) {
            throw new InvalidSettingException("Cannot read the class path: " + e);
        }
        return new PluginLoader(places);
    }

    /// The jar or the folder that has this class. The class itself may name another: that of an AOT
    /// cache names the place where the cache was made. It is asked where it has no file of its own,
    /// as in the broker of a test.
    private static URI ownPlace() {
        String file = PluginLoader.class.getName().replace('.', '/') + ".class";
        URL found = NODE.getResource(file);
        if (found == null) {
            var source = PluginLoader.class.getProtectionDomain().getCodeSource();
            return URI.create(source.getLocation().toString());
        }
        String url = found.toString();
        String place = url.substring(0, url.length() - file.length());
        return URI.create(
                place.startsWith("jar:")
                        ? place.substring("jar:".length(), place.length() - "!/".length())
                        : place);
    }

    private static Iterable<Path> jars(Path folder) throws IOException {
        var jars = new TreeSet<Path>();
        try (DirectoryStream<Path> found = Files.newDirectoryStream(folder, "*.jar")) {
            found.forEach(jars::add);
        }
        return jars;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        boolean isLinked = name.startsWith(KAFKA_PACKAGE) || name.startsWith(LOG4J_PACKAGE);
        if (!isLinked
                && (SHARED.stream().anyMatch(name::startsWith)
                        || (hasAgents && OF_AGENTS.stream().anyMatch(name::startsWith)))) {
            try {
                return NODE.loadClass(name);
            } catch (ClassNotFoundException _) {
                // A part of such a library that the node does without.
            }
        }
        return super.loadClass(name, resolve);
    }

    /// @param first the class for which they are needed
    /// @throws InvalidSettingException when Apache Kafka's jars are not there
    Adapters adapters(PluginClass first) {
        try {
            loadClass("org.apache.kafka.common.Configurable");
        } catch (ClassNotFoundException _) {
            throw new InvalidSettingException(first + " needs Apache Kafka's jars" + FETCH_JARS);
        }
        try {
            return (Adapters)
                    loadClass(KAFKA_PACKAGE + "KafkaAdapters").getConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the broker's jar is not complete", e);
        }
    }

    /// Has log4j follow the logging configuration of the user's.
    ///
    /// @param changed called whenever the user has edited it
    ConfiguredLog log(Runnable changed) throws UnusableConfigurationException {
        Thread thread = Thread.currentThread();
        ClassLoader usual = thread.getContextClassLoader();
        // There log4j looks for its own parts, and for appenders of the user's.
        thread.setContextClassLoader(this);
        try {
            loadClass("org.apache.logging.log4j.core.LoggerContext");
            var opener =
                    (ConfiguredLog.Opener)
                            loadClass(LOG4J_PACKAGE + "Log4jOpener").getConstructor().newInstance();
            return opener.open(changed);
        } catch (ClassNotFoundException _) {
            throw new UnusableConfigurationException("it needs log4j's jars" + FETCH_JARS);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the broker's jar is not complete", e);
        } finally {
            thread.setContextClassLoader(usual);
        }
    }
}
