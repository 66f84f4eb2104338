package dev.odradek.raft.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.raft.store.QuorumRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

class BatchAccumulatorTest {
    private static final List<VersionedRecord> DATA = List.of(TestQuorum.config("a", "b"));
    private static final List<QuorumRecord> CONTROL =
            List.of(new QuorumRecord.KraftVersion((short) 1));

    private final BatchAccumulator accumulator = new BatchAccumulator();

    @Test
    void keepsControlRecordsInOrderWithData() {
        accumulator.begin(3, 10);

        assertThat(accumulator.append(3, DATA, 0)).isEqualTo(10);
        assertThat(accumulator.appendControl(CONTROL, 0)).isTrue();
        assertThat(accumulator.append(3, DATA, 0)).isEqualTo(12);

        assertThat(accumulator.drain())
                .extracting(each -> each.batch().baseOffset())
                .containsExactly(10L, 11L, 12L);
    }

    @Test
    void dropsAndRejectsRecordsAfterTheEpochHasEnded() {
        accumulator.begin(3, 10);
        accumulator.append(3, DATA, 0);
        accumulator.appendControl(CONTROL, 0);
        accumulator.append(3, DATA, 0);

        accumulator.end();

        assertThat(accumulator.append(3, DATA, 0)).isEqualTo(-1);
        assertThat(accumulator.appendControl(CONTROL, 0)).isFalse();
        assertThat(accumulator.drain()).isEmpty();
    }
}
