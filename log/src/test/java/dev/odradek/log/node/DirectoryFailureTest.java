package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.measure.Timer;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.checkpoint.CleanShutdownMarker;
import dev.odradek.log.checkpoint.MetaProperties;
import dev.odradek.log.checkpoint.OffsetCheckpoint;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests a node with two log directories, one of which fails.
final class DirectoryFailureTest {
    private static final Path A = Path.of("/a");
    private static final Path B = Path.of("/b");
    private static final Uuid A_ID = new Uuid(1, 1000);
    private static final Uuid B_ID = new Uuid(1, 2000);
    private static final Uuid TOPIC = new Uuid(7, 7);
    private static final LogConfig CONFIG = LogConfig.defaults();

    private final SimClock clock = new SimClock();
    private final SimDisk disk =
            new SimDisk(new SplittableRandom(1), clock, MetadataOrder.JOURNALLED);
    private SimTasks tasks = new SimTasks(clock, new SplittableRandom(2));
    private final List<String> failures = new ArrayList<>();
    private final List<OfflineDirectory> offline = new ArrayList<>();

    private final DirectoryListener listener =
            new DirectoryListener() {
                @Override
                public void onFailure(Path path, String reason, boolean isLast) {
                    failures.add(path + (isLast ? " last" : ""));
                }

                @Override
                public void onOffline(OfflineDirectory directory) {
                    offline.add(directory);
                }
            };

    @BeforeEach
    void format() throws IOException {
        Disk mount = disk.mount();
        for (Path path : List.of(A, B)) {
            mount.createDirectories(path);
            new MetaProperties(1, "cluster", 1, path.equals(A) ? A_ID : B_ID).write(mount, path);
        }
    }

    private LogDirectories open() {
        tasks = new SimTasks(clock, new SplittableRandom(2));
        LogDirectories opened =
                LogDirectories.open(
                        clock,
                        tasks,
                        new HandleCache(disk.mount(), 100),
                        new SplittableRandom(3),
                        LogDirectorySettings.defaults(List.of(A, B), "cluster", 1),
                        _ -> CONFIG);
        opened.setListener(listener);
        tasks.runDue();
        return opened;
    }

    private static TopicPartition partition(int number) {
        return new TopicPartition("orders", number);
    }

    private static PartitionLog logIn(LogDirectories directories, int number, Uuid directory) {
        return directories.create(partition(number), TOPIC, CONFIG, directory);
    }

    private static PartitionLog opened(LogDirectories directories, int number) {
        return Objects.requireNonNull(directories.get(partition(number)));
    }

    private static void append(PartitionLog log, String value) {
        log.appendAsLeader(batch().of(value), 0, AppendOrigin.CLIENT);
    }

    private static Predicate<Path> in(Path directory) {
        return path -> path.startsWith(directory);
    }

    @Test
    void writeErrorTakesOnlyItsDirectoryOffline() throws IOException {
        LogDirectories directories = open();
        PartitionLog failing = logIn(directories, 0, A_ID);
        PartitionLog sibling = logIn(directories, 1, A_ID);
        PartitionLog other = logIn(directories, 2, B_ID);
        append(failing, "a");
        append(sibling, "b");
        disk.fail(DiskCall.WRITE, in(A), 1, DiskError.INPUT_OUTPUT);

        assertThatThrownBy(() -> append(failing, "lost")).isInstanceOf(LogFailureException.class);

        // The other logs in the directory fail immediately, before the directory is taken offline.
        assertThatThrownBy(() -> append(sibling, "c")).isInstanceOf(LogFailureException.class);
        assertThat(failures).containsExactly("/a");
        append(other, "d");
        tasks.runDue();
        assertThat(offline)
                .singleElement()
                .satisfies(directory -> {
                    assertThat(directory.id()).isEqualTo(A_ID);
                    assertThat(directory.partitions())
                            .containsExactlyInAnyOrder(partition(0), partition(1));
                });
        assertThat(directories.get(partition(0))).isNull();
        assertThat(directories.directoryIds()).containsExactly(B_ID);
        assertThat(directories.offlineCount()).isEqualTo(1);
        append(other, "e");
        assertThat(TestNode.values(other)).containsExactly("d", "e");
        assertThat(directories.describe())
                .filteredOn(view -> view.path().equals(A))
                .singleElement()
                .satisfies(view -> assertThat(view.failure()).contains("Input/output error"));
    }

    /// A writer that has waited for another one finds no logs in the failed directory.
    @Test
    void failedDirectoryKeepsItsCheckpoints() throws IOException {
        LogDirectory directory = open().online().getFirst();
        directory.write(OffsetCheckpoint.LOG_START, Map.of(partition(0), 5L));
        directory.health().failed("a flush failed");

        directory.write(OffsetCheckpoint.LOG_START, Map.of());

        assertThat(OffsetCheckpoint.LOG_START.read(disk.mount(), directory.path()))
                .containsEntry(partition(0), 5L);
    }

    @Test
    void placesNewLogAgainIfItsDirectoryFails() {
        LogDirectories directories = open();
        disk.fail(DiskCall.CREATE_DIRECTORY, in(A), 1, DiskError.INPUT_OUTPUT);

        directories.changes().create(partition(0), TOPIC, CONFIG, null);

        assertThat(failures).containsExactly("/a");
        assertThat(directories.directoryIdOf(opened(directories, 0))).isEqualTo(B_ID);
    }

    @Test
    void doesNotPlaceAssignedLogAgain() {
        LogDirectories directories = open();
        disk.fail(DiskCall.CREATE_DIRECTORY, in(A), 1, DiskError.INPUT_OUTPUT);

        assertThatThrownBy(() -> directories.changes().create(partition(0), TOPIC, CONFIG, A_ID))
                .isInstanceOf(LogFailureException.class);
    }

    @Test
    void doesNotPlaceNewLogAgainIfFailedDirectoryHoldsPartOfIt() {
        LogDirectories directories = open();
        disk.fail(DiskCall.WRITE, in(A.resolve("orders-0")), 1, DiskError.INPUT_OUTPUT);

        assertThatThrownBy(() -> directories.changes().create(partition(0), TOPIC, CONFIG, null))
                .isInstanceOf(LogFailureException.class);

        assertThat(disk.mount().exists(B.resolve("orders-0"))).isFalse();
    }

    @Test
    void failedFlushTakesDirectoryOffline() {
        LogDirectories directories = open();
        PartitionLog failing = logIn(directories, 0, A_ID);
        append(failing, "a");
        disk.fail(
                DiskCall.FORCE,
                in(A).and(file -> file.toString().endsWith(".log")),
                1,
                DiskError.NO_SPACE);

        assertThatThrownBy(failing.maintenance()::flush).isInstanceOf(LogFailureException.class);

        tasks.runDue();
        assertThat(offline).extracting(OfflineDirectory::path).containsExactly(A);
    }

    @Test
    void failedCheckpointWriteTakesDirectoryOffline() throws IOException {
        LogDirectories directories = open();
        append(logIn(directories, 0, A_ID), "a");
        append(logIn(directories, 1, B_ID), "b");
        disk.fail(DiskCall.RENAME, in(A), 1, DiskError.INPUT_OUTPUT);

        assertThatThrownBy(AllCheckpoints.of(directories)::writeRecoveryPoints)
                .isInstanceOf(LogFailureException.class);

        assertThat(failures).containsExactly("/a");
        AllCheckpoints.of(directories).writeRecoveryPoints();
        assertThat(disk.mount().exists(B.resolve("recovery-point-offset-checkpoint"))).isTrue();
    }

    @Test
    void notifiesListenerOfLastDirectoryFailure() {
        LogDirectories directories = open();
        for (Uuid id : List.of(A_ID, B_ID)) {
            PartitionLog log = logIn(directories, id.equals(A_ID) ? 0 : 1, id);
            disk.fail(DiskCall.WRITE, _ -> true, 1, DiskError.INPUT_OUTPUT);
            assertThatThrownBy(() -> append(log, "x")).isInstanceOf(LogFailureException.class);
        }

        assertThat(failures).containsExactly("/a", "/b last");
    }

    /// A directory can fail while the logs are loaded, before the broker listens.
    @Test
    void notifiesLaterListenerOfFailure() {
        LogDirectories directories = open();
        PartitionLog log = logIn(directories, 0, A_ID);
        disk.fail(DiskCall.WRITE, in(A), 1, DiskError.INPUT_OUTPUT);
        assertThatThrownBy(() -> append(log, "x")).isInstanceOf(LogFailureException.class);
        failures.clear();

        directories.setListener(listener);

        assertThat(failures).containsExactly("/a");
    }

    @Test
    void doesNotRecreateLogThatMayBeInOfflineDirectory() {
        LogDirectories directories = open();
        PartitionLog failing = logIn(directories, 0, A_ID);
        disk.fail(DiskCall.WRITE, in(A), 1, DiskError.INPUT_OUTPUT);
        assertThatThrownBy(() -> append(failing, "x")).isInstanceOf(LogFailureException.class);
        tasks.runDue();

        assertThatThrownBy(() -> logIn(directories, 0, A_ID)).hasMessageContaining("offline");
        // The same applies to a log whose directory is unknown.
        assertThatThrownBy(() -> logIn(directories, 5, new Uuid(0, 1)))
                .hasMessageContaining("offline");

        // A new log is placed in the remaining directory.
        assertThat(directories.create(partition(6), TOPIC, CONFIG).directory().getParent())
                .isEqualTo(B);
    }

    @Test
    void unreadableDirectoryIsOfflineAtStartupAndRecoversOnRestart() throws IOException {
        LogDirectories first = open();
        append(logIn(first, 0, A_ID), "a");
        append(logIn(first, 1, B_ID), "b");
        first.close(1);
        disk.fail(
                DiskCall.READ,
                path -> path.equals(A.resolve(MetaProperties.FILE_NAME)),
                1,
                DiskError.INPUT_OUTPUT);

        LogDirectories second = open();

        assertThat(offline).extracting(OfflineDirectory::path).containsExactly(A);
        assertThat(second.get(partition(0))).isNull();
        assertThat(TestNode.values(opened(second, 1))).containsExactly("b");
        assertThat(second.directoryIds()).containsExactly(B_ID);
        assertThatThrownBy(() -> logIn(second, 0, A_ID)).isInstanceOf(LogFailureException.class);
        second.close(2);

        LogDirectories third = open();
        assertThat(TestNode.values(opened(third, 0))).containsExactly("a");
        // The directories disagree about the last shutdown, so the previous broker epoch is
        // unknown.
        assertThat(third.previousBrokerEpoch()).isEqualTo(-1);
    }

    @Test
    void unreadableLogTakesDirectoryOfflineAtStartup() throws IOException {
        LogDirectories first = open();
        append(logIn(first, 0, A_ID), "a");
        append(logIn(first, 1, A_ID), "b");
        append(logIn(first, 2, B_ID), "c");
        first.abandon();
        disk.fail(
                DiskCall.READ,
                path -> path.startsWith(A.resolve("orders-0")),
                1,
                DiskError.INPUT_OUTPUT);

        LogDirectories second = open();

        assertThat(offline).extracting(OfflineDirectory::id).containsExactly(A_ID);
        assertThat(second.all())
                .extracting(PartitionLog::topicPartition)
                .containsExactly(partition(2));
    }

    /// Leaves a record in each directory, and makes the next write of a checkpoint fail.
    ///
    /// @param offset what the checkpoint has for the log, which ends at 1
    private void crashWithUnwritableCheckpoint(
            OffsetCheckpoint checkpoint, long offset, DiskError error, Path... directories)
            throws IOException {
        LogDirectories first = open();
        append(logIn(first, 0, A_ID), "a");
        append(logIn(first, 1, B_ID), "b");
        first.abandon();
        for (Path each : directories) {
            // The entry of a deleted log makes the startup rewrite the file.
            checkpoint.write(
                    disk.mount(),
                    each,
                    Map.of(partition(each.equals(A) ? 0 : 1), offset, partition(9), 0L));
            disk.fail(
                    DiskCall.WRITE,
                    in(each).and(path -> path.toString().contains(checkpoint.fileName())),
                    1,
                    error);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"RECOVERY_POINT", "HIGH_WATERMARK"})
    void fullDirectoryStartsOnlineIfItsCheckpointIsOnlyBehind(OffsetCheckpoint checkpoint)
            throws IOException {
        crashWithUnwritableCheckpoint(checkpoint, 0, DiskError.NO_SPACE, A, B);

        assertThat(open().all()).hasSize(2);
        assertThat(failures).isEmpty();
        assertThat(checkpoint.read(disk.mount(), A)).containsKey(partition(9));
    }

    @ParameterizedTest
    @CsvSource({
        "RECOVERY_POINT,5,NO_SPACE",
        "HIGH_WATERMARK,5,NO_SPACE",
        "HIGH_WATERMARK,0,INPUT_OUTPUT"
    })
    void checkpointThatCannotStayTakesOnlyItsDirectoryOffline(
            OffsetCheckpoint checkpoint, long offset, DiskError error) throws IOException {
        crashWithUnwritableCheckpoint(checkpoint, offset, error, A);

        assertThat(open().all())
                .extracting(PartitionLog::topicPartition)
                .containsExactly(partition(1));
        assertThat(offline).extracting(OfflineDirectory::id).containsExactly(A_ID);
    }

    @Test
    void fullDirectoryStartsOnlineIfItsRecoveryPointIsTheLogEnd() throws IOException {
        crashWithUnwritableCheckpoint(OffsetCheckpoint.RECOVERY_POINT, 1, DiskError.NO_SPACE, A, B);

        assertThat(open().all()).hasSize(2);
        assertThat(failures).isEmpty();
    }

    @Test
    void startupFailsIfNoDirectoryCanLowerItsCheckpoint() throws IOException {
        crashWithUnwritableCheckpoint(OffsetCheckpoint.HIGH_WATERMARK, 5, DiskError.NO_SPACE, A, B);

        assertThatThrownBy(this::open)
                .isInstanceOf(LogDirectoryException.class)
                .hasMessageContainingAll("/b", "checkpoints", "Grow the file system");
        assertThat(open().all()).extracting(PartitionLog::logEndOffset).containsExactly(1L, 1L);
    }

    @Test
    void descriptorExhaustionAtStartupDoesNotTakeDirectoryOffline() {
        LogDirectories first = open();
        append(logIn(first, 0, A_ID), "a");
        first.abandon();
        Predicate<Path> isLogFile = path -> path.startsWith(A.resolve("orders-0"));
        // Also fail the retry that follows the closing of cached files.
        disk.fail(DiskCall.OPEN, isLogFile, 1, DiskError.NO_DESCRIPTORS);
        disk.fail(DiskCall.OPEN, isLogFile, 1, DiskError.NO_DESCRIPTORS);

        assertThatThrownBy(this::open).hasMessageContaining("too many open files");
    }

    @Test
    void doesNotAccessDirectoriesKnownToBeUnusable() {
        LogDirectories directories =
                new LogStartup(
                                clock,
                                tasks,
                                new HandleCache(disk.mount(), 100),
                                new SplittableRandom(3),
                                LogDirectorySettings.defaults(List.of(A, B), "cluster", 1),
                                _ -> CONFIG,
                                new Timer(clock))
                        .load(Map.of(A, "it is not a directory"), Set.of());

        assertThat(disk.mount().exists(A.resolve(".lock"))).isFalse();
        assertThat(directories.describe())
                .filteredOn(view -> view.failure() != null)
                .extracting(LogDirectoryView::path)
                .containsExactly(A);
    }

    @Test
    void placesNoNewLogsInCordonedDirectory() {
        LogDirectories directories = open();
        directories.cordon(List.of(A));

        for (int number = 0; number < 3; number++) {
            PartitionLog created = directories.create(partition(number), TOPIC, CONFIG);
            assertThat(created.directory().getParent()).isEqualTo(B);
        }
        assertThat(directories.cordonedIds()).containsExactly(A_ID);
        assertThat(logIn(directories, 9, A_ID).directory().getParent()).isEqualTo(A);
    }

    @Test
    void pendingFlushOfDeletedLogFailsNoDirectory() {
        LogDirectories directories = open();
        PartitionLog log = logIn(directories, 0, A_ID);
        append(log, "a");
        log.roll();
        assertThat(log.recoveryPoint()).isZero();

        directories.delete(partition(0));
        tasks.runForMs(120_000);

        assertThat(failures).isEmpty();
    }

    @Test
    void shutdownIsNotCleanIfAnIndexCannotBeWritten() throws IOException {
        LogDirectories directories = open();
        append(logIn(directories, 0, A_ID), "a");
        disk.fail(
                DiskCall.WRITE,
                file -> file.toString().endsWith(".timeindex"),
                1,
                DiskError.INPUT_OUTPUT);

        directories.close(7);

        assertThat(CleanShutdownMarker.brokerEpoch(disk.mount(), A)).isEmpty();
        assertThat(TestNode.values(opened(open(), 0))).containsExactly("a");
    }

    @Test
    void shutdownIsNotCleanIfRecoveryDidNotFinish() throws IOException {
        LogDirectories crashed = open();
        append(logIn(crashed, 0, A_ID), "a");
        crashed.abandon();
        disk.fail(DiskCall.READ, in(A.resolve("orders-0")), 1, DiskError.INPUT_OUTPUT);

        open().close(7);

        assertThat(CleanShutdownMarker.brokerEpoch(disk.mount(), A)).isEmpty();
        assertThat(TestNode.values(opened(open(), 0))).containsExactly("a");
    }

    @Test
    void recreatedTopicGetsALogWhileTheDirectoryOfItsPredecessorIsOffline() {
        LogDirectories directories = open();
        PartitionLog failing = logIn(directories, 0, A_ID);
        disk.fail(DiskCall.WRITE, in(A), 1, DiskError.INPUT_OUTPUT);
        assertThatThrownBy(() -> append(failing, "x")).isInstanceOf(LogFailureException.class);
        tasks.runDue();

        PartitionLog recreated = directories.create(partition(0), new Uuid(8, 8), CONFIG);

        assertThat(recreated.directory().getParent()).isEqualTo(B);
    }
}
