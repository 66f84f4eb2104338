package dev.odradek.log.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.sim.DiskCall;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TransactionIndexTest {
    private static final AbortedTransaction ABORTED = new AbortedTransaction(7, 10, 20, 21);

    private final SimulatedIndexFile file = new SimulatedIndexFile();
    private final TransactionIndex index = file.transactionIndex();

    @AfterEach
    void close() {
        file.close();
    }

    /// Aborts consecutive transactions of three offsets each.
    private List<AbortedTransaction> fill(int count) throws IOException {
        var all = new ArrayList<AbortedTransaction>();
        for (long first = 0; all.size() < count; first += 3) {
            all.add(new AbortedTransaction(7, first, first + 2, first + 3));
            index.append(all.getLast());
        }
        return all;
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 2 * IndexFile.READ_ENTRIES})
    void collectsExactlyTheOverlappingTransactions(int count) throws IOException {
        List<AbortedTransaction> all = fill(count);
        long end = all.getLast().lastOffset() + 1;

        for (long offset = 0; offset <= end; offset++) {
            long from = offset;
            long until = from + 3;
            var found = new ArrayList<AbortedTransaction>();

            boolean isComplete = index.collect(from, until, found);

            assertThat(found)
                    .isEqualTo(
                            all.stream()
                                    .filter(each -> each.lastOffset() >= from)
                                    .filter(each -> each.firstOffset() < until)
                                    .toList());
            assertThat(isComplete).as("from %d", from).isEqualTo(until <= end);
        }
    }

    @Test
    void omitsATransactionThatBeginsAtTheEndOfTheRange() throws IOException {
        index.append(ABORTED);
        var found = new ArrayList<AbortedTransaction>();

        index.collect(0, ABORTED.firstOffset(), found);

        assertThat(found).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"128, 1", "1024, 2"})
    void searchAtTheEndReadsFewBlocks(int count, int reads) throws IOException {
        long last = fill(count).getLast().lastOffset();
        file.calls.clear();

        index.collect(last, last + 1, new ArrayList<>());

        assertThat(file.calls).hasSize(reads).containsOnly(DiskCall.READ);
    }

    @Test
    void indexWithoutEntriesCreatesNoFile() throws IOException {
        index.open(0, 0);
        index.truncateTo(5);
        index.releaseReserved();
        index.force();

        assertThat(file.disk.peek(SimulatedIndexFile.PATH)).isNull();
    }

    @Test
    void resumedIndexNeedsNoSync() throws IOException {
        TransactionIndex resumed = file.transactionIndex();
        resumed.resume(1);

        resumed.force();

        assertThat(file.calls).isEmpty();
    }

    @Test
    void syncsTheEntriesOfAnEarlierProcess() throws IOException {
        index.append(ABORTED);
        TransactionIndex reopened = file.transactionIndex();
        reopened.open(TransactionIndex.ENTRY_BYTES, ABORTED.lastOffset());

        reopened.force();

        assertThat(file.isDurable()).isTrue();
        assertThat(reopened.entries()).containsExactly(ABORTED);
    }

    @Test
    void syncsTheRemovalOfTheLastEntry() throws IOException {
        index.append(ABORTED);
        index.force();
        index.truncateTo(0);

        index.force();

        assertThat(file.content()).isEmpty();
        assertThat(file.isDurable()).isTrue();
    }

    @Test
    void releasesUnusedSpace() throws IOException {
        index.reserve(3);
        index.append(ABORTED);

        index.releaseReserved();

        assertThat(file.content()).hasSize(TransactionIndex.ENTRY_BYTES);
    }

    @ParameterizedTest
    @CsvSource({"20, 20, true", "21, 30, false", "0, 19, false"})
    void parsesOnlyMarkersWithinTheSegment(long start, long end, boolean isValid)
            throws IOException {
        index.append(ABORTED);

        assertThat(TransactionIndex.parse(file.content(), start, end))
                .isEqualTo(isValid ? List.of(ABORTED) : null);
    }

    @Test
    void rejectsAnUnknownVersion() throws IOException {
        index.append(ABORTED);
        assertThat(TransactionIndex.decode(ByteBuffer.wrap(file.content()), 0)).isEqualTo(ABORTED);

        file.disk.flipBit(SimulatedIndexFile.PATH, 8);

        assertThat(TransactionIndex.decode(ByteBuffer.wrap(file.content()), 0)).isNull();
        assertThat(TransactionIndex.parse(file.content(), 0, 100)).isNull();
        assertThatThrownBy(() -> index.open(TransactionIndex.ENTRY_BYTES, 0))
                .isInstanceOf(CorruptIndexException.class);
    }
}
