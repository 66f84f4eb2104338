package dev.odradek.compat.harness;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A client that sends legacy request versions, and runs as a separate process.
///
/// Its program takes `<command> <bootstrap> <topic> <argument>...`, and prints a line `<partition>
/// <offset> <key> <value>` for each record that was acknowledged or read. Producers use acks=all,
/// and write `key-<n>` and `value-<n>`. A consumer's group is named after the topic.
public enum OldClient {
    JAVA_0_9("0.9.0.1"),
    JAVA_0_10("0.10.2.2"),
    KAFKA_NODE("5.0.0"),
    /// The distribution's kafka-python. The version is its `api_version` setting.
    PYTHON_0_8("0.8.2"),
    PYTHON_0_9("0.9"),
    PYTHON_0_10("0.10");

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final String version;

    OldClient(String version) {
        this.version = version;
    }

    /// Returns the codecs that the client supports, in the order of their IDs.
    public List<String> codecs() {
        return this == KAFKA_NODE
                ? List.of("none", "gzip", "snappy")
                : List.of("none", "gzip", "snappy", "lz4");
    }

    /// Prepares the program for a topic, or skips the test if the client is not installed.
    ///
    /// @param directory receives the output
    /// @param properties security settings and system properties, for a Java client
    public Program on(
            Path directory, String bootstrap, String topic, Map<String, String> properties) {
        List<String> executable =
                switch (this) {
                    case JAVA_0_9, JAVA_0_10 -> java(directory, properties);
                    case KAFKA_NODE -> kafkaNode();
                    case PYTHON_0_8, PYTHON_0_9, PYTHON_0_10 -> python();
                };
        return new Program(executable, directory, bootstrap, topic);
    }

    private List<String> java(Path directory, Map<String, String> properties) {
        var command =
                new ArrayList<>(List.of(OldJava.find().toString(), "-XX:TieredStopAtLevel=1"));
        Path jars = Home.clients().resolve(version).toAbsolutePath();
        if (!Files.isDirectory(jars)) {
            Requirement.program("mvn", "maven");
        }
        Downloads.dependencies(
                jars, "compat-tests/old-client/pom.xml", "-Dkafka.version=" + version);
        // The releases are compatible in source only.
        Path classes = directory.resolve("classes-" + version);
        OldJava.compile(
                Path.of(ForeignClient.resource("OldJavaClient.java")),
                jars.resolve("kafka-clients-" + version + ".jar").toString(),
                classes);
        properties.forEach((name, value) -> command.add("-D" + name + "=" + value));
        command.add("-Dorg.slf4j.simpleLogger.defaultLogLevel=warn");
        command.addAll(List.of("-cp", classes + File.pathSeparator + jars + "/*", "OldJavaClient"));
        return command;
    }

    private static List<String> kafkaNode() {
        NodeJs.require("kafka-node");
        return List.of(NodeJs.binary().toString(), ForeignClient.resource("kafka-node-client.mjs"));
    }

    private List<String> python() {
        ForeignClient.requireCommand(
                "kafka-python with its codecs",
                "apt-get install python3-kafka python3-lz4 python3-snappy python3-xxhash",
                ForeignClient.PYTHON,
                "-c",
                "from kafka import KafkaProducer; import lz4, snappy, xxhash");
        return List.of(
                ForeignClient.PYTHON, ForeignClient.resource("kafka_python_client.py"), version);
    }

    /// The commands of a client on one topic.
    public record Program(List<String> executable, Path directory, String bootstrap, String topic) {
        /// Writes `count` records with each codec, to the partition with the codec's index.
        public List<String> produce(List<String> codecs, int count) {
            return run("produce", String.join(",", codecs), Integer.toString(count));
        }

        /// Reads each partition from the committed offset to `end` (exclusive), and commits `end`.
        public List<String> consume(int partitions, long end) {
            return run("consume", Integer.toString(partitions), Long.toString(end));
        }

        /// Starts a Java producer that retries, and exits when it receives a line of input.
        public Child keepProducing() {
            return start("keep-producing");
        }

        /// Starts a Java consumer that commits automatically.
        public Child keepConsuming() {
            return start("keep-consuming");
        }

        private List<String> run(String command, String... arguments) {
            try (Child child = start(command, arguments)) {
                if (child.awaitExit(TIMEOUT) != 0) {
                    throw new AssertionError(
                            "Failed to " + command + " " + topic + "\n" + child.printed());
                }
                return child.out().lines().toList();
            }
        }

        private Child start(String command, String... arguments) {
            var words = new ArrayList<>(executable);
            words.addAll(List.of(command, bootstrap, topic));
            words.addAll(List.of(arguments));
            return Child.start(
                    directory,
                    command + "-" + topic,
                    Map.of("CLIENTS", NodeJs.folder().toString()),
                    words);
        }
    }
}
