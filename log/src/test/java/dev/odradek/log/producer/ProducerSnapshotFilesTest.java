package dev.odradek.log.producer;

import static dev.odradek.log.Batches.batch;
import static dev.odradek.log.producer.SimulatedProducers.transactional;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests when producer snapshots are written, synced and deleted.
final class ProducerSnapshotFilesTest {
    private final SimulatedProducers log = new SimulatedProducers();
    private final ProducerStates states = log.states;
    private final ProducerSnapshotFiles files = states.snapshots();

    private List<String> names() {
        return log.disk.peekNames(Path.of("/"));
    }

    private void assertSnapshotsAt(Long... offsets) {
        assertThat(files.offsets()).containsExactly(offsets);
        assertThat(names()).isEqualTo(Stream.of(offsets).map("%020d.snapshot"::formatted).toList());
    }

    /// Adds a batch of a new producer, and writes a snapshot after it.
    private void appendAndSnapshot() throws IOException {
        log.replicate(batch().producer(states.endOffset(), 0, 0));
        states.snapshot(true);
    }

    private boolean isDurable(long offset) throws IOException {
        log.disk.mount().syncDirectory(Path.of("/"));
        return Arrays.equals(log.disk.durable(files.path(offset)), files.read(offset));
    }

    @Test
    void logWithoutProducersNeedsNoSnapshot() throws IOException {
        log.replicate(batch());

        assertThat(states.isSnapshotDue()).isFalse();
        assertThat(states.snapshotAtEnd(true)).isNull();
    }

    @Test
    void shutdownWritesAMissingSnapshot() throws IOException {
        log.replicate(batch().producer(1, 0, 0));
        assertThat(states.isSnapshotDue()).isTrue();

        assertThat(states.snapshotAtEnd(true)).isEqualTo(files.path(1));

        assertThat(isDurable(1)).isTrue();
        assertThat(states.isSnapshotDue()).isFalse();
        assertThat(states.snapshotAtEnd(true)).isNull();
    }

    @Test
    void shutdownSyncsAnUnsyncedSnapshot() throws IOException {
        log.replicate(batch().producer(1, 0, 0));
        states.snapshot(false);
        assertThat(states.snapshotAtEnd(false)).isNull();
        assertThat(states.isSnapshotDue()).isTrue();

        assertThat(states.snapshotAtEnd(true)).isEqualTo(files.path(1));

        assertThat(isDurable(1)).isTrue();
        assertThat(states.isSnapshotDue()).isFalse();
    }

    @Test
    void snapshotReplacesALongerFile() throws IOException {
        byte[] content = ProducerSnapshot.encode(List.of());
        files.add(1, new byte[100]);

        files.add(1, content);

        assertThat(files.read(1)).isEqualTo(content);
    }

    @Test
    void truncationDeletesLaterSnapshotsAndARestartDeletesAll() throws IOException {
        appendAndSnapshot();
        appendAndSnapshot();

        states.deleteSnapshotsAfter(1);
        assertSnapshotsAt(1L);

        states.restartAt(10);
        assertSnapshotsAt();
    }

    @Test
    void snapshotOfADeletedSegmentIsRenamed() throws IOException {
        appendAndSnapshot();

        files.markDeleted(0);
        files.markDeleted(1);

        assertThat(files.offsets()).isEmpty();
        assertThat(names()).containsExactly("00000000000000000001.snapshot.deleted");
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 1"})
    void deletesOnlyASnapshotWithAnOpenTransaction(boolean isOpen, int kept) throws IOException {
        log.replicate(isOpen ? transactional(1, 0, 0) : batch().producer(1, 0, 0));
        states.snapshot(true);

        files.deleteIfInTransaction(0);
        files.deleteIfInTransaction(1);

        assertThat(names()).hasSize(kept);
    }

    @Test
    void keepsOnlyTheLatestSnapshotWithoutASegment() throws IOException {
        appendAndSnapshot();
        appendAndSnapshot();

        files.deleteStrays(List.of());

        assertSnapshotsAt(2L);
    }

    @Test
    void summaryRefersToTheSnapshotOnlyForManyProducers() throws IOException {
        for (int i = 0; i < 16; i++) {
            appendAndSnapshot();
        }
        assertThat(states.summary()).isEqualTo(files.read(16));

        log.replicate(batch().producer(16, 0, 0));
        assertThat(states.summary()).isNotEmpty();

        states.snapshot(true);
        assertThat(states.summary()).isNull();
    }

    @Test
    void snapshotBoundsTheDecidedOffsetsUnlessItIsEmptyOrCorrupt() {
        assertThat(SnapshotTransactions.decidedBelow(new byte[3])).isZero();
        assertThat(decidedBelow()).isZero();

        log.replicate(transactional(1, 0, 0));
        log.replicate(transactional(2, 0, 0));
        assertThat(decidedBelow()).isZero();

        log.commit(1, 0);
        assertThat(decidedBelow()).isEqualTo(1);

        log.commit(2, 0);
        assertThat(decidedBelow()).isEqualTo(Long.MAX_VALUE);
    }

    private long decidedBelow() {
        return SnapshotTransactions.decidedBelow(ProducerSnapshot.encode(states.entries()));
    }
}
