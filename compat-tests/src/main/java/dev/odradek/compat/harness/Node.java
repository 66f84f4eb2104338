package dev.odradek.compat.harness;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A node process with its own directory, in combined mode by default. Odradek and Kafka use the
/// same properties file, so either can take over the directory from the other.
public final class Node implements AutoCloseable {
    /// The ID of every cluster that the harness formats.
    public static final String CLUSTER_ID = "MkU3OEVBNTcwNTJENDM2Qg";

    private static final Duration START_TIMEOUT = Duration.ofSeconds(240);
    // The first Kafka JVM writes its class data archive before it exits.
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(240);
    private static final List<String> SERVER_JVM = quickJvm("kafka-server");
    private static final List<String> TOOL_JVM = quickJvm("kafka-tools");
    // The flags that kafka-server-start.sh and kafka-run-class.sh of Kafka 4.3.1 set.
    private static final List<String> SHIPPED_JVM =
            List.of(
                    "-Xmx1G",
                    "-Xms1G",
                    "-server",
                    "-XX:+UseG1GC",
                    "-XX:MaxGCPauseMillis=20",
                    "-XX:InitiatingHeapOccupancyPercent=35",
                    "-XX:+ExplicitGCInvokesConcurrent",
                    "-XX:MaxInlineLevel=15",
                    "-Djava.awt.headless=true",
                    "-Xlog:gc*:file=kafkaServer-gc.log:time,tags:filecount=10,filesize=100M",
                    "-Dcom.sun.management.jmxremote=true",
                    "-Dcom.sun.management.jmxremote.authenticate=false",
                    "-Dcom.sun.management.jmxremote.ssl=false");
    private static final String READY = "Kafka Server started";
    private static final String LISTENERS = "listeners";
    static final String PROTOCOLS = "listener.security.protocol.map";

    /// The broker implementation.
    public enum Kind {
        /// Odradek, started through `bin/`.
        ODRADEK,
        /// The reference release of Apache Kafka.
        KAFKA;

        /// Returns the implementation under test: Odradek by default. `-Dodradek.compat.kind=KAFKA`
        /// selects Apache Kafka, to verify that a test expects Kafka's actual behavior.
        public static Kind underTest() {
            return valueOf(System.getProperty("odradek.compat.kind", ODRADEK.name()));
        }
    }

    private final Path directory;
    private final int port;
    private final Map<String, String> properties;
    private final Map<String, String> environment = new TreeMap<>();
    private List<String> kafkaJvm = SERVER_JVM;
    private Path kafkaJava = Path.of(Home.java());
    private @Nullable Path kafkaJars;
    private Path odradekHome = Home.checkout();
    private int starts;
    private @Nullable Child process;

    private Node(Path directory, int port, Map<String, String> properties) {
        this.directory = directory;
        this.port = port;
        this.properties = properties;
        environment.put("LOG_DIR", logs().toString());
        String options = System.getProperty("odradek.compat.node.options");
        if (options != null) {
            environment.put("KAFKA_OPTS", options);
        }
    }

    /// Creates a node with an empty directory under the work directory.
    ///
    /// @param name the name of the node's directory; files from an earlier run are deleted
    /// @param overrides settings that add to or replace the defaults; every name that they add to
    ///   `listener.security.protocol.map` gets a listener, see [#bootstrap(String)]
    public static Node create(String name, Map<String, String> overrides) {
        Path directory = Home.work().resolve(name);
        Folders.deleteTree(directory);
        int port = Ports.free();
        int controllerPort = Ports.free();
        var properties = new TreeMap<String, String>();
        properties.put(PROTOCOLS, "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT");
        String listeners =
                "PLAINTEXT://127.0.0.1:"
                        + port
                        + ",CONTROLLER://127.0.0.1:"
                        + controllerPort
                        + extraListeners(overrides.getOrDefault(PROTOCOLS, ""));
        properties.put("process.roles", "broker,controller");
        properties.put("node.id", "1");
        properties.put("controller.quorum.bootstrap.servers", "127.0.0.1:" + controllerPort);
        properties.put(LISTENERS, listeners);
        properties.put("advertised.listeners", listeners);
        properties.put("inter.broker.listener.name", "PLAINTEXT");
        properties.put("controller.listener.names", "CONTROLLER");
        properties.put("log.dirs", directory.resolve("data").toString());
        properties.put("offsets.topic.replication.factor", "1");
        properties.put("offsets.topic.num.partitions", "8");
        properties.put("transaction.state.log.replication.factor", "1");
        properties.put("transaction.state.log.min.isr", "1");
        properties.put("transaction.state.log.num.partitions", "4");
        properties.put("share.coordinator.state.topic.replication.factor", "1");
        properties.put("share.coordinator.state.topic.min.isr", "1");
        properties.put("group.initial.rebalance.delay.ms", "0");
        properties.putAll(overrides);
        return with(directory, port, properties);
    }

    /// Returns listeners on free ports, each preceded by a comma, for the non-standard names in a
    /// protocol map.
    static String extraListeners(String protocols) {
        return Stream.of(protocols.split(","))
                .map(each -> each.split(":", 2)[0])
                .filter(name -> !Set.of("", "PLAINTEXT", "CONTROLLER", "BROKERS").contains(name))
                .map(name -> "," + name + "://127.0.0.1:" + Ports.free())
                .collect(Collectors.joining());
    }

    /// Creates a node of a cluster.
    ///
    /// @param port the port for clients
    /// @param properties the complete settings
    static Node with(Path directory, int port, Map<String, String> properties) {
        var node = new Node(directory, port, properties);
        node.writeProperties();
        return node;
    }

    public String bootstrap() {
        return "127.0.0.1:" + port;
    }

    /// Returns the address of the named listener.
    public String bootstrap(String listener) {
        return "127.0.0.1:" + port(listener);
    }

    public int port() {
        return port;
    }

    /// Returns the port of the named listener.
    public int port(String listener) {
        return Stream.of(property(LISTENERS).split(","))
                .filter(each -> each.startsWith(listener + "://"))
                .map(each -> Integer.parseInt(each.substring(each.lastIndexOf(':') + 1)))
                .findFirst()
                .orElseThrow(() -> new AssertionError("Unknown listener " + listener));
    }

    /// Returns the directory with the node's properties, data and output.
    public Path directory() {
        return directory;
    }

    /// Returns the directory of the node's application logs.
    public Path logs() {
        return directory.resolve("logs");
    }

    public Path dataDirectory() {
        return Path.of(properties.get("log.dirs"));
    }

    /// Returns the value of a setting.
    String property(String name) {
        return Objects.requireNonNull(properties.get(name), name);
    }

    public Path propertiesFile() {
        return directory.resolve("server.properties");
    }

    /// Sets an environment variable for subsequent processes.
    public Node environment(String name, String value) {
        environment.put(name, value);
        return this;
    }

    /// Runs Apache Kafka with the heap size and garbage collector that its scripts configure.
    /// Odradek always runs through its own scripts.
    public Node asShipped() {
        return kafkaJvm(SHIPPED_JVM);
    }

    /// Returns the JVM flags that [#asShipped] uses.
    public static List<String> shippedKafkaJvm() {
        return SHIPPED_JVM;
    }

    /// Sets the JVM flags for subsequent Apache Kafka processes.
    public Node kafkaJvm(List<String> flags) {
        kafkaJvm = List.copyOf(flags);
        return this;
    }

    /// As [#kafkaJvm], with a class data archive that shortens the starts after the first.
    public Node kafkaJvmWithArchive(List<String> flags) {
        return kafkaJvm(
                Stream.concat(flags.stream(), archiveFlags("kafka-server-custom").stream())
                        .toList());
    }

    /// Selects how [Kind#KAFKA] and its storage tool run.
    ///
    /// @param java the `java` executable
    /// @param jars a directory with the jars of a release, or null for the reference release
    public Node kafkaInstallation(Path java, @Nullable Path jars) {
        kafkaJava = java;
        kafkaJars = jars;
        return this;
    }

    /// Runs [Kind#ODRADEK] and its storage tool from another checkout or installation.
    public Node odradekHome(Path home) {
        odradekHome = home;
        return this;
    }

    /// Formats the data directory for a standalone controller, with the storage tool of `kind`.
    public Node format(Kind kind) {
        return format(kind, List.of("--standalone"));
    }

    /// Formats the data directory with the storage tool of `kind`.
    ///
    /// @param more additional arguments, including those that define the initial controllers
    public Node format(Kind kind, List<String> more) {
        var arguments = new ArrayList<String>(List.of("format", "-t", CLUSTER_ID));
        arguments.addAll(List.of("-c", propertiesFile().toString()));
        arguments.addAll(more);
        try (Child tool =
                Child.start(directory, "format", environment, storageTool(kind, arguments))) {
            if (tool.awaitExit(START_TIMEOUT) != 0) {
                throw new AssertionError("Formatting failed\n" + tool.printed());
            }
        }
        return this;
    }

    /// Starts `kind` on the directory and waits for startup to complete.
    public Node start(Kind kind) {
        launch(kind);
        return awaitStarted();
    }

    /// Waits for the most recently launched process to complete startup.
    public Node awaitStarted() {
        process().awaitOutput("\"" + READY + "\"", out -> out.contains(READY), START_TIMEOUT);
        return this;
    }

    /// Starts `kind` without waiting.
    public Child launch(Kind kind) {
        if (process != null && process.isAlive()) {
            throw new AssertionError("The node is already running as process " + process.pid());
        }
        starts++;
        String name = "server-" + starts + "-" + kind.name().toLowerCase(java.util.Locale.ROOT);
        process = Child.start(directory, name, environment, server(kind));
        return process;
    }

    /// Returns the most recently started process.
    public Child process() {
        if (process == null) {
            throw new AssertionError("The node was never started");
        }
        return process;
    }

    /// Returns the tail of the latest process's output, for failure messages.
    String printed() {
        return process == null ? "not started by the test itself" : process.printed();
    }

    /// Sends SIGTERM and asserts a clean shutdown.
    public Node stop() {
        return stop(STOP_TIMEOUT);
    }

    /// Like [#stop()], with the given timeout.
    public Node stop(Duration timeout) {
        int status = process().terminate(timeout);
        if (status != 143) {
            throw new AssertionError(
                    "The node exited with status "
                            + status
                            + " after SIGTERM\n"
                            + process().printed());
        }
        return this;
    }

    /// Sends SIGKILL.
    public Node kill() {
        process().kill();
        return this;
    }

    @Override
    public void close() {
        if (process != null) {
            process.close();
        }
    }

    /// Returns the command that starts `kind`. Its last argument is the properties file.
    public List<String> server(Kind kind) {
        return switch (kind) {
            case ODRADEK ->
                    List.of(
                            odradekHome.resolve("bin/kafka-server-start.sh").toString(),
                            propertiesFile().toString());
            case KAFKA ->
                    withClassPath(
                            kafka(
                                    kafkaJvm,
                                    "log4j2-kafka.properties",
                                    "kafka.Kafka",
                                    List.of(propertiesFile().toString())));
        };
    }

    private List<String> storageTool(Kind kind, List<String> arguments) {
        return switch (kind) {
            case ODRADEK -> {
                var command = new ArrayList<String>();
                command.add(odradekHome.resolve("bin/kafka-storage.sh").toString());
                command.addAll(arguments);
                yield command;
            }
            case KAFKA -> withClassPath(kafkaTool("kafka.tools.StorageTool", arguments));
        };
    }

    /// Applies [#kafkaInstallation], and adds the jars of the variable `CLASSPATH`, as the scripts
    /// do.
    private List<String> withClassPath(List<String> command) {
        var whole = new ArrayList<>(command);
        whole.set(0, kafkaJava.toString());
        if (!kafkaJava.equals(Path.of(Home.java()))) {
            // Java 17 cannot create class data archives automatically.
            whole.removeIf(word -> word.startsWith("-XX:") && word.contains("SharedArchive"));
        }
        if (kafkaJars != null) {
            // A class data archive matches only one class path.
            String suffix = "-" + kafkaJars.getFileName() + ".jsa";
            whole.replaceAll(word -> word.replace(".jsa", suffix));
            whole.set(whole.indexOf("-cp") + 1, kafkaJars + File.separator + "*");
        }
        String added = environment.get("CLASSPATH");
        if (added != null) {
            int at = whole.indexOf("-cp") + 1;
            whole.set(at, whole.get(at) + File.pathSeparator + added);
        }
        return whole;
    }

    /// Returns the command for an Apache Kafka tool, with a logging configuration that keeps its
    /// output clean.
    public static List<String> kafkaTool(String mainClass, List<String> arguments) {
        return kafka(TOOL_JVM, "log4j2-test.properties", mainClass, arguments);
    }

    /// Returns JVM flags for Kafka as a test oracle, whose throughput is not measured. The first
    /// JVM writes a class data archive, which cuts the startup CPU time of later ones to a third.
    /// Archiving works only for jars, and its warnings are disabled because they would mix with a
    /// tool's output.
    private static List<String> quickJvm(String archiveName) {
        var flags = Stream.of("-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
        return Stream.concat(flags, archiveFlags(archiveName).stream()).toList();
    }

    private static List<String> archiveFlags(String archiveName) {
        return List.of(
                "-XX:+AutoCreateSharedArchive",
                "-XX:SharedArchiveFile=" + Home.work().resolveSibling(archiveName + ".jsa"),
                "-Xlog:disable");
    }

    private static List<String> kafka(
            List<String> jvm, String logging, String mainClass, List<String> arguments) {
        var command = new ArrayList<String>();
        command.add(Home.java());
        command.addAll(jvm);
        command.add(
                "-Dlog4j2.configurationFile="
                        + Home.checkout().resolve("compat-tests/src/test/resources/" + logging));
        command.add("-cp");
        command.add(
                Stream.of(Home.kafkaClassPath().split(File.pathSeparator))
                        .filter(entry -> !Files.isDirectory(Path.of(entry)))
                        .collect(Collectors.joining(File.pathSeparator)));
        command.add(mainClass);
        command.addAll(arguments);
        return command;
    }

    private void writeProperties() {
        var text = new StringBuilder();
        properties.forEach(
                (name, value) -> text.append(name).append('=').append(value).append('\n'));
        try {
            Files.createDirectories(directory);
            Files.writeString(propertiesFile(), text, StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
