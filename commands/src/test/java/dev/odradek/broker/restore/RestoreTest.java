package dev.odradek.broker.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.disk.RealDisk;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.ThreadTasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.broker.tier.bucket.BucketSettings;
import dev.odradek.broker.tier.bucket.BucketStore;
import dev.odradek.broker.tier.bucket.BucketStores;
import dev.odradek.broker.tier.restore.BucketSurvey;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.remote.IndexType;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.SegmentSource;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import net.sourceforge.argparse4j.inf.ArgumentParserException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Dry runs on a bucket in a directory. `RestoreIT` has the steps that need a cluster.
@SuppressWarnings("NullAway.Init") // JUnit initializes the fields.
class RestoreTest {
    private static final Uuid OLD = new Uuid(1, 1);
    private static final Uuid NEW = new Uuid(1, 0);

    private final Disk disk = new RealDisk();
    private final Tasks tasks = new ThreadTasks(Clock.system(), (_, _) -> {});
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    @TempDir Path directory;
    private Path bucket;
    private BucketStore store;
    private long copies;
    private ByteBuffer producers = openTransactions(0);
    private RemoteSegment lastCopy;
    private LeaderEpochs epochs = LeaderEpochs.of(List.of(new EpochEntry(0, 0)));

    @BeforeEach
    void open() throws IOException {
        bucket = Files.createDirectory(directory.resolve("bucket"));
        store =
                BucketStores.open(
                        BucketSettings.parse(Map.of("storage.root", bucket.toString())),
                        new NodeEnvironment(
                                Clock.system(),
                                tasks,
                                new HandleCache(disk, 4),
                                new SecureRandom()));
    }

    @AfterEach
    void close() {
        store.close();
    }

    /// Copies ten offsets, and returns the path of the objects without their suffix.
    private String copy(String topic, Uuid topicId, int partition, long startOffset)
            throws Exception {
        var segment =
                new RemoteSegment(
                        new RemotePartitionId(topicId, new TopicPartition(topic, partition)),
                        new Uuid(2, ++copies),
                        startOffset,
                        startOffset + 9,
                        0,
                        4,
                        epochs.truncateFromStart(startOffset).entries(),
                        true,
                        null,
                        SegmentState.COPY_STARTED,
                        1,
                        copies);
        Path path = Files.write(directory.resolve("segment"), new byte[4]);
        try (DiskFile records = disk.open(path, Disk.Access.READ)) {
            store.copy(segment, new Source(records, path, epochs, producers));
        }
        lastCopy = segment;
        return "%s/%s-%s/%d/%020d-%s"
                .formatted(bucket, topic, topicId, partition, startOffset, segment.id());
    }

    private record Source(
            DiskFile records, Path recordsPath, LeaderEpochs epochs, ByteBuffer producers)
            implements SegmentSource {
        @Override
        public byte @Nullable [] index(IndexType type) {
            return switch (type) {
                case OFFSET, TIMESTAMP -> new byte[0];
                case PRODUCER_SNAPSHOT -> producers.array();
                case LEADER_EPOCH -> EpochCheckpoint.encode(epochs.entries());
                case TRANSACTION -> null;
            };
        }

        @Override
        public @Nullable Path indexPath(IndexType type) {
            return null;
        }
    }

    /// Returns a snapshot in which producer `100 + n` has an open transaction at offset `n`.
    private static ByteBuffer openTransactions(int count) {
        ByteBuffer snapshot =
                ByteBuffer.allocate(10 + count * 46).putShort((short) 1).putInt(0).putInt(count);
        for (int offset = 0; offset < count; offset++) {
            snapshot.putLong(100 + offset).putShort((short) 2).putInt(0).putLong(offset).putInt(0);
            snapshot.putLong(0).putInt(-1).putLong(offset);
        }
        var crc = new CRC32C();
        crc.update(snapshot.array(), 6, snapshot.capacity() - 6);
        return snapshot.putInt(2, (int) crc.getValue());
    }

    private static RestoreOptions options(String... arguments) throws ArgumentParserException {
        return RestoreOptions.parse(
                RestoreOptions.parser(),
                Stream.concat(Stream.of("server.properties", "--dry-run"), Stream.of(arguments))
                        .toList());
    }

    private boolean dryRun(String... arguments) throws Exception {
        return status(arguments) == ExitStatus.SUCCEEDED;
    }

    private ExitStatus status(String... arguments) throws Exception {
        out.reset();
        RestoreOptions options = options(arguments);
        try (WorkerPool downloads = tasks.pool("download", 2)) {
            return new Restore(
                            options,
                            new BucketSurvey(store, downloads, options.scope()),
                            null,
                            new RestoreReport(new PrintStream(out, true, StandardCharsets.UTF_8)))
                    .run();
        }
    }

    private String report() {
        return out.toString(StandardCharsets.UTF_8);
    }

    @Test
    void leavesOutDeletedRecords() throws Exception {
        copy("orders", OLD, 0, 0);
        String last = copy("orders", OLD, 0, 10);
        store.markLogStart(lastCopy, 13);
        assertThat(dryRun()).isTrue();
        assertThat(report())
                .contains("offsets 13 to 19 in 1 segment", "Deleted: the records before offset 13")
                .doesNotContain("Missing", "incomplete");

        store.markLogStart(lastCopy, 25);
        assertThat(dryRun()).isTrue();
        assertThat(report()).contains("starts empty", "Deleted: the records before offset 20");

        Files.writeString(Path.of(last + ".odradek-start"), "13");
        assertThat(dryRun()).isFalse();
        assertThat(report()).contains("deleted records may reappear");
        assertThat(dryRun("--skip-unreadable")).isTrue();
    }

    @Test
    void listsEveryTransactionWithoutAMarkerAsUndecided() throws Exception {
        producers = openTransactions(7);
        copy("payments", OLD, 0, 0);

        assertThat(status()).isEqualTo(ExitStatus.UNDECIDED);
        assertThat(report())
                .contains(
                        "Undecided: payments-0@0,",
                        "payments-0@6, the records of producer 106 (epoch 2) in offsets 6 to 9",
                        "1 of 1 topic can be restored");
    }

    @Test
    void endsOnlyTheTransactionsThatTheOperatorDecides() throws Exception {
        producers = openTransactions(2);
        copy("payments", OLD, 0, 0);

        assertThat(status("--commit", "payments-0@0", "--abort", "payments-0@9"))
                .isEqualTo(ExitStatus.UNDECIDED);
        assertThat(report())
                .contains(
                        "Would commit transaction payments-0@0",
                        "Undecided: payments-0@1",
                        "Ignored payments-0@9");

        assertThat(status("--commit", "all", "--abort", "payments-0@1"))
                .isEqualTo(ExitStatus.SUCCEEDED);
        assertThat(report())
                .contains(
                        "Would commit transaction payments-0@0",
                        "Would abort transaction payments-0@1");

        assertThatThrownBy(() -> options("--commit=all", "--abort=all"))
                .hasMessageContaining("both");
    }

    @Test
    void reportsWhatIsMissing() throws Exception {
        copy("orders", OLD, 2, 0);
        Files.delete(Path.of(copy("orders", OLD, 2, 10) + ".log"));
        copy("orders", OLD, 2, 20);
        Files.delete(Path.of(copy("orders", OLD, 3, 0) + ".rsm-manifest"));

        assertThat(dryRun()).isTrue();

        assertThat(report())
                .contains(
                        "4 partitions",
                        "Partitions 0 to 1: no objects",
                        "Partition 2: offsets 0 to 29 in 2 segments",
                        "Missing: offsets 10 to 19",
                        "1 incomplete segment",
                        "Partition 3: no usable segment",
                        "group offsets");
    }

    @Test
    void namesTheOldestOffsetsIfTheyAreMissingAndFindsThemUnderAnotherPrefix() throws Exception {
        copy("orders", OLD, 0, 0);
        Files.move(
                bucket.resolve("orders-" + OLD),
                Files.createDirectory(bucket.resolve("earlier")).resolve("orders-" + OLD));
        copy("orders", OLD, 0, 10);

        assertThat(dryRun()).isTrue();
        assertThat(report()).contains("Missing: offsets 0 to 9");

        assertThat(dryRun("--key-prefix", "earlier/")).isTrue();
        assertThat(report()).contains("offsets 0 to 19 in 2 segments").doesNotContain("Missing");
    }

    @Test
    void doesNotPreferTheSegmentsOfARehearsalToLaterOnesOfTheOwner() throws Exception {
        LeaderEpochs ofOwner = epochs;
        copy("orders", OLD, 0, 0);
        epochs = LeaderEpochs.of(List.of(new EpochEntry(0, 0), new EpochEntry(1000, 10)));
        copy("orders", OLD, 0, 10);
        epochs = ofOwner;
        copy("orders", OLD, 0, 10);
        copy("orders", OLD, 0, 20);

        assertThat(dryRun()).isFalse();
        assertThat(report())
                .contains("Superseded by leader epoch 1000: records up to offset 29 of epoch 0");

        assertThat(dryRun("--max-leader-epoch", "999")).isTrue();
        assertThat(report()).contains("offsets 0 to 29 in 3 segments");
    }

    @Test
    void restoresATopicWithUnreadableSegmentsOnlyOnRequest() throws Exception {
        copy("orders", OLD, 0, 0);
        Files.writeString(Path.of(copy("orders", OLD, 0, 10) + ".rsm-manifest"), "{");
        copy("payments", NEW, 0, 0);

        assertThat(dryRun()).isFalse();
        assertThat(report())
                .contains(
                        "Unreadable: ",
                        "Cannot restore topic orders",
                        "--skip-unreadable",
                        "1 of 2 topics");

        assertThat(dryRun("--skip-unreadable")).isTrue();
        assertThat(dryRun("--topic", "pay.*")).isTrue();
    }

    @Test
    void doesNotTakeLostAccessToTheStoreForUnreadableSegments() throws Exception {
        copy("orders", OLD, 0, 0);
        try (WorkerPool downloads = tasks.pool("download", 2)) {
            var survey = new BucketSurvey(store, downloads, options().scope());
            Files.move(bucket, directory.resolve("unmounted"));

            assertThatThrownBy(() -> survey.plan("orders", OLD))
                    .isInstanceOf(StoreException.class)
                    .hasMessageContaining("is not a directory");
        }
    }

    @Test
    void choosesTheIncarnationThatWasCopiedLastUnlessOneIsNamed() throws Exception {
        copy("orders", OLD, 0, 0);
        copy("orders", OLD, 0, 10);
        copy("orders", NEW, 0, 0);

        assertThat(dryRun()).isTrue();
        assertThat(report())
                .contains(
                        "Topic orders, ID " + NEW,
                        "another topic of this name, with the ID " + OLD);

        assertThat(dryRun("--topic-id", OLD.toString())).isTrue();
        assertThat(report()).contains("Topic orders, ID " + OLD, "offsets 0 to 19");
    }

    @Test
    void doesNotFallBackToAnOlderIncarnationIfAnotherIsUnreadable() throws Exception {
        copy("orders", OLD, 0, 0);
        Files.writeString(Path.of(copy("orders", NEW, 0, 0) + ".rsm-manifest"), "{");

        assertThat(dryRun()).isFalse();
        assertThat(dryRun("--topic-id", OLD.toString())).isTrue();
    }

    @Test
    void failsIfASelectionMatchesNothing() throws Exception {
        assertThat(dryRun()).isFalse();
        copy("orders", OLD, 0, 0);

        assertThat(dryRun("--topic", "orders", "--topic", "order")).isFalse();
        assertThat(report()).contains("no topic that matches order.");
        assertThat(dryRun("--topic-id", NEW.toString())).isFalse();
    }

    @Test
    void retainsForeverButBoundsTheLocalDisksUnlessRetentionIsGiven() throws Exception {
        BrokerConfig broker =
                BrokerConfig.of(QuickStart.properties(directory, List.of("log.retention.hours=1")));

        assertThat(options().configsFor(broker))
                .isEqualTo(
                        Map.of(
                                "remote.storage.enable",
                                "true",
                                "cleanup.policy",
                                "delete",
                                "retention.ms",
                                "-1",
                                "retention.bytes",
                                "-1",
                                "local.retention.ms",
                                "3600000"));
        assertThat(options("--config", "retention.ms=5").configsFor(broker))
                .containsEntry("retention.ms", "5")
                .doesNotContainKey("local.retention.ms");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--topic=(",
                "--topic-id=x",
                "--config=x",
                "--commit=payments",
                "--abort=payments-0@99999999999999999999",
                "--config=remote.storage.enable=false",
                "--replication-factor=0"
            })
    void rejectsInvalidArguments(String argument) {
        assertThatThrownBy(() -> options(argument))
                .isInstanceOf(ArgumentParserException.class)
                .hasMessageContaining(argument.split("=", 2)[0]);
    }
}
