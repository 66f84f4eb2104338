package dev.odradek.compat.harness;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.internals.AppInfoParser;

/// A release of Apache Kafka's broker. Maven downloads its jars on first use, with the library
/// versions of that release.
///
/// @param version the full version, such as `3.9.1`
public record KafkaRelease(String version) {
    /// The release that the build uses.
    public static final KafkaRelease REFERENCE = new KafkaRelease(AppInfoParser.getVersion());

    /// The most widely used release before Kafka 4, and the last with ZooKeeper.
    public static final KafkaRelease LAST_OF_3 = new KafkaRelease("3.9.1");

    /// The releases that Odradek is tested with, oldest first.
    public static final List<KafkaRelease> ALL =
            List.of(
                    new KafkaRelease("3.3.2"),
                    new KafkaRelease("3.5.2"),
                    new KafkaRelease("3.7.2"),
                    LAST_OF_3,
                    new KafkaRelease("4.0.2"),
                    new KafkaRelease("4.1.2"),
                    new KafkaRelease("4.2.2"),
                    new KafkaRelease("4.3.2"),
                    REFERENCE);

    /// Returns the version without its patch level, such as `3.9`.
    public String minorVersion() {
        return version.substring(0, version.lastIndexOf('.'));
    }

    /// Whether this release is `other`, such as `3.5` or `3.9.1`, or a later one.
    public boolean isAtLeast(String other) {
        return Arrays.compare(numbers(version), numbers(other)) >= 0;
    }

    private static int[] numbers(String version) {
        return Stream.of(version.split("\\.")).mapToInt(Integer::parseInt).toArray();
    }

    /// Makes this the release that the node runs as [Node.Kind#KAFKA].
    public Node installOn(Node node) {
        return node.kafkaInstallation(java(), equals(REFERENCE) ? null : jars());
    }

    /// Returns a `java` executable that can run this release. Before 3.9.1, SASL needs the Security
    /// Manager's API.
    public Path java() {
        return isAtLeast("3.9.1") ? Path.of(Home.java()) : OldJava.find();
    }

    /// Returns the directory with the release's jars.
    public Path jars() {
        Path jars = Home.kafkaReleases().resolve(version);
        if (!Files.isDirectory(jars)) {
            Requirement.program("mvn", "maven");
        }
        return Downloads.dependencies(
                jars, "compat-tests/kafka/pom.xml", "-Dkafka.version=" + version);
    }

    @Override
    public String toString() {
        return "Kafka " + version;
    }
}
