package dev.odradek.broker.tier.bucket;

import static dev.odradek.broker.tier.bucket.BucketFixtures.readAll;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.tier.store.Ownership;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.remote.CustomMetadata;
import dev.odradek.log.remote.IndexType;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.wire.codec.Uuid;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Shares a directory with Aiven's plug-in: each reads and deletes what the other wrote.
class AivenPluginTest {
    private static final String ALL_FIELDS =
            "custom.metadata.fields.include=OBJECT_KEY,REMOTE_SIZE,OBJECT_PREFIX";

    private final Path directory;
    private final Path root;

    AivenPluginTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        this.root = Files.createDirectory(directory.resolve("store"));
    }

    /// The sizes give one chunk, two full chunks, and chunk sizes that differ by more than a byte.
    /// The start offsets give segments with and without a transaction index.
    static Stream<Arguments> segments() {
        return Stream.of(Encoding.values())
                .flatMap(encoding ->
                        Stream.of(
                                Arguments.of(encoding, 0, 100, "custom.metadata.fields.include="),
                                Arguments.of(
                                        encoding,
                                        11,
                                        400_000,
                                        "custom.metadata.fields.include=REMOTE_SIZE"),
                                Arguments.of(encoding, 1234, 900_001, ALL_FIELDS)));
    }

    private Map<String, String> config(Encoding encoding, String... more) throws IOException {
        List<String> lines = encoding.settings(directory);
        lines.addAll(
                List.of(
                        "storage.backend.class=io.aiven.kafka.tieredstorage.storage.filesystem.FileSystemStorage",
                        "storage.root=" + root,
                        "key.prefix=cluster/a-",
                        "chunk.size=200000"));
        return BucketFixtures.config(lines, more);
    }

    private static BucketStore builtIn(Map<String, String> config) {
        return BucketStores.open(BucketSettings.parse(config), BucketFixtures.environment());
    }

    private static RemoteStorageManager plugin(Map<String, String> config) {
        var plugin = new io.aiven.kafka.tieredstorage.RemoteStorageManager();
        plugin.configure(config);
        return plugin;
    }

    private LocalSegment segment(long startOffset, int sizeBytes) throws IOException {
        byte[] bytes = BucketFixtures.randomBytes(sizeBytes);
        Arrays.fill(bytes, 0, sizeBytes / 3, (byte) 0);
        return LocalSegment.create(directory, startOffset, bytes);
    }

    @ParameterizedTest
    @MethodSource("segments")
    void pluginReadsWhatTheBuiltInStoreWrote(
            Encoding encoding, long startOffset, int sizeBytes, String fields) throws Exception {
        Map<String, String> config = config(encoding, fields);
        try (var local = segment(startOffset, sizeBytes);
                BucketStore store = builtIn(config);
                RemoteStorageManager plugin = plugin(config)) {
            RemoteLogSegmentMetadata stored =
                    toKafka(local.segment().withCustomMetadata(store.copy(local.segment(), local)));

            assertThat(Arrays.mismatch(readAll(plugin.fetchLogSegment(stored, 0)), local.bytes()))
                    .isEqualTo(-1);
            assertThat(
                            readAll(
                                    plugin.fetchLogSegment(
                                            stored, sizeBytes / 2 - 5, sizeBytes / 2 + 4)))
                    .isEqualTo(
                            Arrays.copyOfRange(
                                    local.bytes(), sizeBytes / 2 - 5, sizeBytes / 2 + 5));
            for (IndexType type : IndexType.values()) {
                var kafkaType = RemoteStorageManager.IndexType.valueOf(type.name());
                if (local.index(type) != null) {
                    assertThat(readAll(plugin.fetchIndex(stored, kafkaType)))
                            .isEqualTo(local.index(type));
                } else {
                    assertThatThrownBy(() -> plugin.fetchIndex(stored, kafkaType))
                            .isInstanceOf(RemoteResourceNotFoundException.class);
                }
            }
            plugin.deleteLogSegmentData(stored);
            assertThat(root).isEmptyDirectory();
        }
    }

    @ParameterizedTest
    @MethodSource("segments")
    void builtInStoreReadsWhatThePluginWrote(
            Encoding encoding, long startOffset, int sizeBytes, String fields) throws Exception {
        Map<String, String> config = config(encoding, fields);
        try (var local = segment(startOffset, sizeBytes);
                BucketStore store = builtIn(config);
                RemoteStorageManager plugin = plugin(config)) {
            RemoteSegment stored = local.segment().withCustomMetadata(copy(plugin, local));

            local.assertStored(store, stored);
            local.assertRange(store, stored, sizeBytes / 2 - 5, 10, Unpooled.buffer());
            var listed = new ArrayList<ListedSegment>();
            store.forEachSegment(store.keyPrefix(), listed::add, _ -> {});
            assertThat(listed).hasSize(1);
            assertThat(
                            store.describe(store.keyPrefix(), listed.getFirst())
                                    .withCustomMetadata(null))
                    .isEqualTo(local.segment());
            store.delete(stored);
            assertThat(root).isEmptyDirectory();
        }
    }

    @Test
    void pluginIgnoresAStoredLogStart() throws Exception {
        Map<String, String> config = config(Encoding.PLAIN);
        try (var local = segment(0, 100);
                BucketStore store = builtIn(config);
                RemoteStorageManager plugin = plugin(config)) {
            RemoteSegment stored = local.segment().withCustomMetadata(copy(plugin, local));
            store.markLogStart(stored, 1);

            assertThat(readAll(plugin.fetchLogSegment(toKafka(stored), 0)))
                    .isEqualTo(local.bytes());
            plugin.deleteLogSegmentData(toKafka(stored));
            var listed = new ArrayList<ListedSegment>();
            store.forEachSegment(store.keyPrefix(), listed::add, _ -> {});
            assertThat(listed).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster/a-", "rehearsal/"})
    void bothReadABorrowedSegment(String ownPrefix) throws Exception {
        // Only the built-in store finds manifests under another prefix than its own.
        Map<String, String> config = config(Encoding.PLAIN);
        try (var local = segment(0, 100);
                BucketStore owner = builtIn(config);
                BucketStore store = builtIn(config(Encoding.PLAIN, "key.prefix=" + ownPrefix));
                RemoteStorageManager plugin = plugin(config)) {
            owner.copy(local.segment(), local);
            var listed = new ArrayList<ListedSegment>();
            store.forEachSegment(owner.keyPrefix(), listed::add, _ -> {});
            RemoteSegment found = store.describe(owner.keyPrefix(), listed.getFirst());

            RemoteSegment borrowed = Ownership.BORROWED.applyTo(found);

            local.assertStored(store, borrowed);
            assertThat(readAll(plugin.fetchLogSegment(toKafka(borrowed), 0)))
                    .isEqualTo(local.bytes());
            assertThat(Ownership.of(borrowed)).isEqualTo(Ownership.BORROWED);
            assertThat(Ownership.OWNED.applyTo(borrowed)).isEqualTo(found);
        }
    }

    @Test
    void plainObjectsAndCustomMetadataAreIdentical() throws Exception {
        Map<String, String> config = config(Encoding.PLAIN, ALL_FIELDS);
        try (var local = segment(1235, 500_000);
                BucketStore store = builtIn(config);
                RemoteStorageManager plugin = plugin(config)) {
            CustomMetadata expected = copy(plugin, local);
            Map<Path, String> expectedFiles = files();
            store.delete(local.segment());

            CustomMetadata actual = store.copy(local.segment(), local);

            assertThat(files()).hasSize(3).containsOnlyKeys(expectedFiles.keySet());
            files().forEach((file, content) ->
                    assertThat(content).isEqualTo(expectedFiles.get(file)));
            assertThat(actual).isEqualTo(expected);
        }
    }

    private Map<Path, String> files() throws IOException {
        var files = new TreeMap<Path, String>();
        try (Stream<Path> paths = Files.walk(root)) {
            for (Path file : paths.filter(Files::isRegularFile).toList()) {
                files.put(file, Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        return files;
    }

    private static @Nullable CustomMetadata copy(RemoteStorageManager plugin, LocalSegment local)
            throws Exception {
        var data =
                new LogSegmentData(
                        local.recordsPath(),
                        local.indexPath(IndexType.OFFSET),
                        local.indexPath(IndexType.TIMESTAMP),
                        Optional.ofNullable(local.indexPath(IndexType.TRANSACTION)),
                        local.indexPath(IndexType.PRODUCER_SNAPSHOT),
                        ByteBuffer.wrap(local.index(IndexType.LEADER_EPOCH)));
        return plugin.copyLogSegmentData(toKafka(local.segment()), data)
                .map(metadata -> new CustomMetadata(metadata.value()))
                .orElse(null);
    }

    private static RemoteLogSegmentMetadata toKafka(RemoteSegment segment) {
        RemotePartitionId partition = segment.partition();
        return new RemoteLogSegmentMetadata(
                new RemoteLogSegmentId(
                        new TopicIdPartition(
                                toKafka(partition.topicId()),
                                partition.partition(),
                                partition.topic()),
                        toKafka(segment.id())),
                segment.startOffset(),
                segment.endOffset(),
                segment.maxTimestampMs(),
                segment.brokerId(),
                segment.eventTimestampMs(),
                segment.sizeBytes(),
                Optional.ofNullable(segment.customMetadata())
                        .map(metadata ->
                                new RemoteLogSegmentMetadata.CustomMetadata(metadata.bytes())),
                RemoteLogSegmentState.COPY_SEGMENT_FINISHED,
                segment.epochs().stream()
                        .collect(Collectors.toMap(EpochEntry::epoch, EpochEntry::startOffset)),
                segment.transactionIndexEmpty());
    }

    private static org.apache.kafka.common.Uuid toKafka(Uuid id) {
        return new org.apache.kafka.common.Uuid(
                id.mostSignificantBits(), id.leastSignificantBits());
    }
}
