package dev.odradek.broker.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A copier starts on a copy whose last batch has no records.
class LastRecordsSearchTest extends CopierFixture {
    @ParameterizedTest
    @CsvSource({"0, 1", "0, 2000", "7, 3", "4294967296, 1", "4294967296, 2000"})
    void haltsIfTheLastRecordsWereReplaced(long gap, int emptyBatches) {
        String large = "x".repeat(40 << 10);
        original.append(large).append("b").end += gap;
        copyWithEmptyBatches(emptyBatches);
        original.truncate(1).append("x").end = copy.end;
        original.append("c");
        start();
        assertHalts("before offset 2 differ from the copy", "0=" + large, "1=b");
    }

    @Test
    void haltsIfRecordsHaveReplacedOnlyTheEmptyBatch() {
        original.append("a");
        copyWithEmptyBatches(1);
        original.truncate(1).append("x");
        start();
        assertHalts("before offset 2 differ from the copy", "0=a");
    }

    @Test
    void continuesIfTheSourceHasCompactedTheLastRecords() {
        compactWith(60_000);
        original.append("a").append("b");
        copyWithEmptyBatches(1);
        original.append("c").batches.remove(1);
        start();
        assertThat(copy.records()).containsExactly("0=a", "1=b", "3=c");
    }

    @ParameterizedTest
    @CsvSource({"0", "1", "2", "3"})
    void continuesIfTheSourceHasDeletedAnyOfTheLastRecords(long start) {
        original.append("a", "b");
        copyWithEmptyBatches(2);
        original.append("c").start = start;
        assertComplete(start());
    }

    @Test
    void continuesIfTheTargetDoesNotReturnTheLastRecords() {
        original.append("a");
        copyWithEmptyBatches(1);
        copy.readableFrom = 1;
        original.append("b");
        assertComplete(start());
    }

    @Test
    void readsOnlyTheEndOfManyEmptyBatches() {
        original.append("a");
        copyWithEmptyBatches(50_000);
        original.append("b");
        assertComplete(start());
        assertThat(target.fetchedBytes).isLessThan(MIB);
    }

    private void copyWithEmptyBatches(int count) {
        for (int i = 0; i < count; i++) {
            original.appendEmpty();
        }
        start().close();
        assertThat(copy.end).isEqualTo(original.end);
    }
}
