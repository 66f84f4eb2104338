package dev.odradek.broker.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.RealDisk;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.log.checkpoint.MetaProperties;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the validation of a node's directories at startup, and its error messages.
class NodeDirectoriesTest {
    private static final String FORMAT = "bin/kafka-storage.sh format -c s.properties";

    @TempDir Path dir;
    private final Disk disk = new RealDisk();
    private Path a = Path.of("");
    private Path b = Path.of("");

    @BeforeEach
    void nameDirectories() {
        a = dir.resolve("a");
        b = dir.resolve("b");
    }

    @Test
    void quickStartFormatsOnlyOnce() throws IOException {
        BrokerConfig config = config();
        var out = new ByteArrayOutputStream();
        var format =
                new StorageFormat(
                        disk, Clock.system(), new PrintStream(out, true, StandardCharsets.UTF_8));

        format.quickStart(config);
        NodeDirectories first = NodeDirectories.open(disk, config, FORMAT);
        format.quickStart(config);
        NodeDirectories second = NodeDirectories.open(disk, config, FORMAT);

        assertThat(first.clusterId()).isNotNull().isEqualTo(second.clusterId());
        assertThat(first.formatted()).containsOnlyKeys(a, b).isEqualTo(second.formatted());
        assertThat(out.toString(StandardCharsets.UTF_8).lines()).hasSize(3);
    }

    @Test
    void unformattedDirectoryFailsStartupAndSuggestsFormatCommand() throws IOException {
        assertThatThrownBy(() -> NodeDirectories.open(disk, config(), FORMAT))
                .isInstanceOf(StorageException.class)
                .message()
                .startsWith("Log directory " + a + " is not formatted: no meta.properties found.")
                .contains("otherwise run: " + FORMAT + " --standalone -t ")
                .doesNotContain("\n");

        quickStart();
        Files.delete(b.resolve(MetaProperties.FILE_NAME));
        String clusterId = clusterId();
        assertThatThrownBy(() -> NodeDirectories.open(disk, config(), FORMAT))
                .message()
                .startsWith("Log directory " + b + " is not formatted")
                .endsWith(FORMAT + " --no-initial-controllers --ignore-formatted -t " + clusterId);
    }

    @ParameterizedTest
    @ValueSource(strings = {"kafka-1:9093,kafka-2:9093,kafka-3:9093", "kafka-1:9093"})
    void clusterMemberIsAdvisedOnCreatingAndOnJoining(String controllers) {
        BrokerConfig config =
                BrokerConfig.of(
                        QuickStart.properties(
                                a,
                                List.of(
                                        "log.dirs=" + a,
                                        "controller.quorum.bootstrap.servers=" + controllers)));

        assertThatThrownBy(() -> NodeDirectories.open(disk, config, FORMAT))
                .hasMessageContainingAll("cluster.md", "the same --initial-controllers")
                .hasMessageEndingWith(FORMAT + " --no-initial-controllers -t <cluster ID>");
    }

    @ParameterizedTest
    @ValueSource(strings = {"[0:0:0:0:0:0:0:1]:9093", "[2001:DB8::0:1]:9093"})
    void singleNodeIsRecognizedInAnySpellingOfItsAddress(String controller) {
        var overrides =
                List.of(
                        "log.dirs=" + a,
                        "listeners=PLAINTEXT://[2001:db8::1]:9092,CONTROLLER://[2001:db8::1]:9093",
                        "controller.quorum.bootstrap.servers=" + controller);
        BrokerConfig config = BrokerConfig.of(QuickStart.properties(a, overrides));

        assertThatThrownBy(() -> NodeDirectories.open(disk, config, FORMAT))
                .hasMessageContaining(FORMAT + " --standalone -t ");
    }

    @Test
    void nodeIdMismatchNamesFileAndBothIds() throws IOException {
        quickStart();
        BrokerConfig other =
                BrokerConfig.of(
                        QuickStart.properties(a, List.of("log.dirs=" + a + "," + b, "node.id=7")));

        assertThatThrownBy(() -> NodeDirectories.open(disk, other, FORMAT))
                .hasMessage(
                        a.resolve("meta.properties")
                                + " has node.id=1, but the configuration has node.id=7: set"
                                + " node.id=1, or use another directory");
    }

    @Test
    void clusterIdMismatchNamesFileAndBothIds() throws IOException {
        quickStart();
        String clusterId = clusterId();
        Path file = b.resolve("meta.properties");
        Files.writeString(file, Files.readString(file).replace(clusterId, "other"));

        assertThatThrownBy(() -> NodeDirectories.open(disk, config(), FORMAT))
                .message()
                .startsWith(
                        "Invalid cluster.id: "
                                + file
                                + " has cluster.id=other, expected "
                                + clusterId
                                + ": ");
    }

    @Test
    void rejectsDuplicateDirectoryId() throws IOException {
        quickStart();
        Files.writeString(
                b.resolve("meta.properties"), Files.readString(a.resolve("meta.properties")));

        assertThatThrownBy(() -> NodeDirectories.open(disk, config(), FORMAT))
                .message()
                .startsWith(b + " and " + a + " have the same directory.id=");
    }

    @Test
    void rejectsMetadataLogOutsideMetadataDirectory() throws IOException {
        quickStart();
        Files.createDirectory(b.resolve("__cluster_metadata-0"));

        assertThatThrownBy(() -> NodeDirectories.open(disk, config(), FORMAT))
                .message()
                .startsWith(
                        b.resolve("__cluster_metadata-0")
                                + " is not in the metadata directory "
                                + a);
    }

    @Test
    void assignsIdToDirectoryFormattedWithoutOne() throws IOException {
        quickStart();
        Path file = b.resolve("meta.properties");
        Files.writeString(file, Files.readString(file).replaceFirst("directory.id=.*\n", ""));

        NodeDirectories opened = NodeDirectories.open(disk, config(), FORMAT);

        assertThat(opened.formatted().get(b)).extracting(MetaProperties::directoryId).isNotNull();
        assertThat(MetaProperties.read(disk, b)).isEqualTo(opened.formatted().get(b));
    }

    @Test
    void invalidMetaPropertiesTakesLogDirectoryOfflineAndIsFatalInMetadataDirectory()
            throws IOException {
        quickStart();
        Files.writeString(b.resolve("meta.properties"), "version=9\n");
        NodeDirectories opened = NodeDirectories.open(disk, config(), FORMAT);
        assertThat(opened.failed()).containsOnlyKeys(b);
        assertThat(opened.formatted()).containsOnlyKeys(a);

        Files.writeString(a.resolve("meta.properties"), "version=9\n");
        assertThatThrownBy(() -> NodeDirectories.open(disk, config(), FORMAT))
                .message()
                .startsWith("The metadata directory " + a + " cannot be used: ");
    }

    @Test
    void regularFileIsNotTreatedAsUnformattedDirectory() throws IOException {
        Files.writeString(a, "a file");

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> NodeDirectories.open(disk, config(), FORMAT))
                    .hasMessage(
                            "The metadata directory "
                                    + a
                                    + " cannot be used: it is not a directory; correct log.dirs");
            quickStart();
        }
        assertThat(a).hasContent("a file");
    }

    @Test
    void quickStartDoesNotFormatDataWithoutMetaProperties() throws IOException {
        quickStart();
        Files.delete(a.resolve(MetaProperties.FILE_NAME));
        Files.delete(b.resolve(MetaProperties.FILE_NAME));
        quickStart();
        assertThat(clusterId()).as("an interrupted format is repeated").isNotEmpty();

        Files.delete(a.resolve(MetaProperties.FILE_NAME));
        Files.delete(b.resolve(MetaProperties.FILE_NAME));
        Files.createDirectory(a.resolve("orders-0"));
        assertThatThrownBy(this::quickStart)
                .isInstanceOf(StorageException.class)
                .message()
                .startsWith(
                        a + " is not empty (it contains orders-0) and has no meta.properties: ");
        assertThat(b.resolve(MetaProperties.FILE_NAME)).doesNotExist();
    }

    @Test
    void formatsStaticQuorumNodeOnceAndRejectsOtherClusterId() throws IOException {
        var discarded = new PrintStream(new ByteArrayOutputStream(), true, StandardCharsets.UTF_8);
        var format = new StorageFormat(disk, Clock.system(), discarded);
        assertThatThrownBy(() -> format.forCluster(config(), "one"))
                .message()
                .startsWith(
                        "Cannot format "
                                + a
                                + ", because controller.quorum.voters does not name the initial"
                                + " voters");

        BrokerConfig config =
                BrokerConfig.of(
                        QuickStart.properties(
                                a,
                                List.of(
                                        "log.dirs=" + a + "," + b,
                                        "controller.quorum.bootstrap.servers=",
                                        "controller.quorum.voters=1@localhost:9093")));
        format.forCluster(config, "one");
        NodeDirectories first = NodeDirectories.open(disk, config, FORMAT);
        format.forCluster(config, "one");

        assertThat(first.clusterId()).isEqualTo("one");
        assertThat(NodeDirectories.open(disk, config, FORMAT)).isEqualTo(first);
        assertThatThrownBy(() -> format.forCluster(config, "two"))
                .message()
                .startsWith(
                        "Invalid cluster.id: "
                                + a.resolve("meta.properties")
                                + " has cluster.id=one, expected two: ");
    }

    private void quickStart() throws IOException {
        var discarded = new PrintStream(new ByteArrayOutputStream(), true, StandardCharsets.UTF_8);
        new StorageFormat(disk, Clock.system(), discarded).quickStart(config());
    }

    private String clusterId() throws IOException {
        MetaProperties properties = MetaProperties.read(disk, a);
        return properties == null ? "" : String.valueOf(properties.clusterId());
    }

    private BrokerConfig config() {
        return BrokerConfig.of(QuickStart.properties(a, List.of("log.dirs=" + a + "," + b)));
    }
}
