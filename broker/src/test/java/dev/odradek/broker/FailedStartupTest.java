package dev.odradek.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.NodeProcess.Exit;
import dev.odradek.log.recover.SegmentInventory;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.raft.record.RecordSerde;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.metadata.ConfigRecord;
import dev.odradek.wire.metadata.FeatureLevelRecord;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A failed startup leaves the log directory unchanged, including the clean-shutdown marker.
@SuppressWarnings("NullAway.Init") // set before each test
class FailedStartupTest {
    private static final String FIRST_SEGMENT = "00000000000000000000";
    private static final String METADATA = "__cluster_metadata-0";

    @TempDir Path root;
    private RunningNode node;

    /// Leaves a cleanly stopped node with the topic `t`, whose offsets 0 to 2 have a segment each.
    @BeforeEach
    void fillAndStop() throws Exception {
        node = new RunningNode(root).format().start();
        var topic =
                new CreateTopicsRequest.CreatableTopic()
                        .name("t")
                        .numPartitions(1)
                        .replicationFactor((short) 1);
        topic.configs()
                .add(
                        new CreateTopicsRequest.CreatableTopicConfig()
                                .name("internal.segment.bytes")
                                .value("200"));
        node.call(
                Apis.CREATE_TOPICS,
                7,
                new CreateTopicsRequest().timeoutMs(30_000).topics(List.of(topic)));
        node.restart();
        for (int i = 0; i < 3; i++) {
            var response = node.produce("t", 0, System.currentTimeMillis(), null, new byte[100]);
            assertThat(response.errorCode()).isZero();
        }
        node.stop();
        assertThat(files()).containsKeys(".kafka_cleanshutdown", "t-0/00000000000000000002.log");
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @ParameterizedTest
    @CsvSource({
        "metadata.version, 99, metadata.version=99 (supported: ",
        "share.version, 99, share.version=99 (supported: ",
        "future.version, 1, future.version=1 (supported: 0)"
    })
    void rejectsUnsupportedFeatureLevel(String feature, short level, String message)
            throws IOException {
        appendMetadata(new FeatureLevelRecord().name(feature).featureLevel(level));

        assertStartupFails(message);
    }

    @ParameterizedTest
    @CsvSource({"99, 0", "3, 99"})
    void unknownRecordIsNotReportedAsCorruption(byte type, byte version) throws IOException {
        appendMetadata(new byte[] {1, type, version, 0});

        assertStartupFails("keep the directory as it is");
    }

    @Test
    void rejectsLogWithRecordsOnlyInRemoteStorage() throws IOException {
        appendMetadata(tiering("true"));
        deleteFirstSegment();

        assertStartupFails("t-0 has offsets 0 to 0 only in remote storage");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void rejectsTieredLogOnNodeThatLostItsMetadata(boolean wasKafka) throws IOException {
        deleteFirstSegment();
        if (wasKafka) {
            Files.createDirectory(node.directory.resolve("remote-log-index-cache"));
        } else {
            Files.createFile(node.directory.resolve(".odradek-remote-segments"));
        }
        Files.move(node.directory.resolve(METADATA), root.resolve("lost"));
        Map<String, String> before = files();

        assertThatThrownBy(node::startAsync).hasMessageContaining("only in remote storage");

        assertThat(files()).containsAllEntriesOf(before);
    }

    @Test
    void servesTieredTopicWhoseLogIsEntirelyLocal() throws Exception {
        appendMetadata(tiering("true"));

        assertThat(node.start().fetch("t", 0, 0).errorCode()).isZero();
    }

    @Test
    void servesTopicThatIsNoLongerTiered() throws Exception {
        appendMetadata(tiering("true"));
        appendMetadata(tiering("false"));
        deleteFirstSegment();

        assertThat(node.start().fetch("t", 0, 1).logStartOffset()).isEqualTo(1);
    }

    /// These classes are looked up after the logs have been loaded.
    @ParameterizedTest
    @ValueSource(strings = {"group.consumer.assignors", "metric.reporters"})
    void missingPlugInLeavesFilesUnchanged(String setting) throws Exception {
        Map<String, String> before = files();

        Exit exit = NodeProcess.run(root, Main.class, arguments(setting + "=com.example.Absent"));

        assertThat(exit.output()).contains("com.example.Absent");
        assertThat(exit.status()).isEqualTo(1);
        assertThat(files()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void signalWhileWaitingForControllerLeavesFilesUnchanged(boolean killed) throws Exception {
        Map<String, String> before = files();
        try (var controller = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
                var process = new NodeProcess(root, Main.class, brokerOf(controller))) {
            controller.setSoTimeout(60_000);
            // The broker connects once its logs are loaded.
            try (var _ = controller.accept()) {
                if (killed) {
                    process.kill();
                } else {
                    process.terminate();
                }
                Exit exit = process.awaitExit();

                assertThat(exit.status()).isEqualTo(killed ? 137 : 143);
                assertThat(exit.output()).doesNotContain("ERROR");
            }
        }
        assertThat(files()).containsAllEntriesOf(withoutQuorumFiles(before));
    }

    private String[] brokerOf(ServerSocket controller) {
        return arguments(
                "process.roles=broker",
                "listeners=PLAINTEXT://127.0.0.1:0",
                "controller.quorum.voters=9@127.0.0.1:" + controller.getLocalPort());
    }

    private String[] arguments(String... overrides) {
        var arguments = new ArrayList<>(List.of(root.resolve("server.properties").toString()));
        for (String override : overrides) {
            arguments.add("--override=" + override);
        }
        return arguments.toArray(String[]::new);
    }

    private void assertStartupFails(String message) throws IOException {
        Map<String, String> before = files();

        assertThatThrownBy(node::startAsync).hasMessageContaining(message);

        assertThat(files()).isEqualTo(before);
    }

    /// Returns the file contents by path. For the metadata log, whose indexes are rebuilt at every
    /// startup, only the records and the election state are included.
    private Map<String, String> files() throws IOException {
        Map<String, String> files = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(node.directory)) {
            for (Path path : paths.filter(Files::isRegularFile).toList()) {
                String name = node.directory.relativize(path).toString();
                if (!name.startsWith(METADATA)
                        || name.endsWith(".log")
                        || name.endsWith("quorum-state")) {
                    files.put(name, HexFormat.of().formatHex(Files.readAllBytes(path)));
                }
            }
        }
        return files;
    }

    private static Map<String, String> withoutQuorumFiles(Map<String, String> files) {
        var rest = new TreeMap<>(files);
        rest.keySet().removeIf(name -> name.startsWith(METADATA));
        return rest;
    }

    /// Deletes the first segment as Kafka's local retention does in a tiered log, keeping the
    /// leader epochs. Does what the local retention of Kafka does, which keeps no inventory.
    private void deleteFirstSegment() throws IOException {
        Files.deleteIfExists(SegmentInventory.file(node.directory.resolve("t-0")));
        for (String extension : List.of(".log", ".index", ".timeindex")) {
            Files.deleteIfExists(node.directory.resolve("t-0").resolve(FIRST_SEGMENT + extension));
        }
    }

    private static ConfigRecord tiering(String enabled) {
        return new ConfigRecord()
                .resourceType(ConfigResource.Type.TOPIC.code())
                .resourceName("t")
                .name("remote.storage.enable")
                .value(enabled);
    }

    private void appendMetadata(Message record) throws IOException {
        ByteBuf value = Unpooled.buffer();
        RecordSerde.write(VersionedRecord.of(record, 0), value);
        appendMetadata(ByteBufUtil.getBytes(value));
    }

    private void appendMetadata(byte[] value) throws IOException {
        Path segment = node.directory.resolve(METADATA).resolve(FIRST_SEGMENT + ".log");
        var batches = new BatchScanner().over(Unpooled.wrappedBuffer(Files.readAllBytes(segment)));
        long endOffset = 0;
        int epoch = 0;
        while (batches.next()) {
            endOffset = batches.batch().nextOffset();
            epoch = batches.batch().partitionLeaderEpoch();
        }
        ByteBuf batch = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(batch, Codec.NONE)) {
            builder.baseOffset(endOffset).leaderEpoch(epoch);
            builder.append(System.currentTimeMillis(), null, value);
            builder.finish();
        }
        Files.write(segment, ByteBufUtil.getBytes(batch), StandardOpenOption.APPEND);
    }
}
