package dev.odradek.log.node;

import static dev.odradek.log.checkpoint.OffsetCheckpoint.CLEANER;
import static dev.odradek.log.node.MovingNode.A;
import static dev.odradek.log.node.MovingNode.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.wire.TopicPartition;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests when a changed entry goes to the checkpoint, which Kafka reads, and when to its journal.
@SuppressWarnings("NullAway.Init") // open() sets the fields
final class CheckpointUpdaterTest {
    private final MachineNode node = new MachineNode();
    private final Map<TopicPartition, Long> offsets = new HashMap<>();
    private LogDirectory directory;
    private CheckpointUpdater updater;

    @BeforeEach
    void open() {
        node.open();
        directory = node.directory(A);
        updater =
                new CheckpointUpdater(
                        directory,
                        CLEANER,
                        new CheckpointUpdater.Entries() {
                            @Override
                            public @Nullable Long of(TopicPartition partition) {
                                return offsets.get(partition);
                            }

                            @Override
                            public Map<TopicPartition, Long> all() {
                                return offsets;
                            }

                            @Override
                            public int cost() {
                                return CheckpointUpdater.ENTRIES_PER_PERIOD / 2;
                            }
                        });
    }

    private void update(long... values) throws IOException {
        for (long value : values) {
            offsets.put(ORDERS, value);
            updater.update(ORDERS);
        }
    }

    private void assertOffsets(long inCheckpoint, long withJournal) throws IOException {
        assertThat(CLEANER.read(node.mount(), A)).containsEntry(ORDERS, inCheckpoint);
        assertThat(CLEANER.readWithJournal(node.mount(), A)).containsEntry(ORDERS, withJournal);
        assertThat(directory.entry(CLEANER, ORDERS)).isEqualTo(withJournal);
    }

    /// Leaves an entry in the journal whose append has failed.
    private void failAppend(TopicPartition partition) {
        node.disk.fail(DiskCall.FORCE, _ -> true, 1, DiskError.NO_SPACE);
        offsets.put(partition, 9L);
        assertThatThrownBy(() -> updater.update(partition)).isInstanceOf(IOException.class);
    }

    @Test
    void journalTakesOverUntilThePeriodEnds() throws IOException {
        update(1, 2, 3);
        assertOffsets(2, 3);

        updater.endPeriod();
        assertOffsets(3, 3);

        update(4);
        assertOffsets(4, 4);
    }

    @Test
    void loweredOffsetRewritesTheCheckpoint() throws IOException {
        update(5, 6, 7, 4);

        assertOffsets(4, 4);
    }

    @Test
    void unchangedOffsetsCostNoDiskCall() throws IOException {
        update(1, 2);
        long calls = node.disk.calls();

        update(2);
        directory.write(CLEANER, offsets);
        updater.endPeriod();

        assertThat(node.disk.calls()).isEqualTo(calls);
    }

    @Test
    void requestedRewriteWaitsForTheEndOfABusyPeriod() throws IOException {
        update(1, 2);
        offsets.clear();

        updater.rewriteSoon();
        assertOffsets(2, 2);

        updater.endPeriod();
        assertThat(CLEANER.read(node.mount(), A)).isEmpty();
    }

    @Test
    void periodicWriteMergesTheJournal() throws IOException {
        update(1, 2, 3);

        directory.write(CLEANER, offsets);

        assertOffsets(3, 3);
    }

    @Test
    void scrubMergesTheJournalWithoutCountingARepair() throws IOException {
        update(1, 2, 3);

        assertThat(directory.scrubCheckpoints()).isZero();

        assertOffsets(3, 3);
    }

    @Test
    void startupMergesTheJournal() throws IOException {
        node.create(0, A, 5).maintenance().flush();
        update(1, 2, 3);

        node.machine.cutPower();
        open();

        assertOffsets(3, 3);
    }

    @Test
    void returnToTheDurableOffsetRemovesAFailedAppend() throws IOException {
        update(1, 2);
        failAppend(ORDERS);

        update(2);

        assertOffsets(2, 2);
    }

    @Test
    void newLogDoesNotInheritAFailedAppend() throws IOException {
        update(1, 2);
        TopicPartition partition = MachineNode.orders(1);
        assertThat(directory.hasCheckpointEntry(ORDERS)).isTrue();
        assertThat(directory.hasCheckpointEntry(partition)).isFalse();
        failAppend(partition);
        assertThat(directory.hasCheckpointEntry(partition)).isTrue();

        node.create(1, A, 0);

        assertThat(CLEANER.readWithJournal(node.mount(), A)).doesNotContainKey(partition);
    }

    @Test
    void journalIsNotUsedAfterAFailedRewrite() throws IOException {
        update(5, 6);
        node.disk.fail(DiskCall.SYNC_DIRECTORY, A::equals, 1, DiskError.NO_SPACE);
        assertThatThrownBy(() -> update(4)).isInstanceOf(IOException.class);

        update(7);

        assertOffsets(7, 7);
    }
}
