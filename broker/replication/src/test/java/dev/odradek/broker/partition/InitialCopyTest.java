package dev.odradek.broker.partition;

import static dev.odradek.broker.partition.TestLogs.batch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.LogConfig;
import dev.odradek.log.compact.CompactionConfig;
import dev.odradek.log.producer.AppendOrigin;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InitialCopyTest {
    @ParameterizedTest
    @CsvSource({
        "true, 1, 3, 2, true",
        // The same leader continues the copy.
        "true, 1, 2, 2, false",
        // The replica has all committed records, and may be eligible to lead.
        "true, 1, 3, 1, false",
        "true, 0, 3, 2, false",
        "false, 1, 3, 2, false"
    })
    void restartsOnlyUnfinishedCompactedCopyFromAnotherLeader(
            boolean isCompacted, int records, int leaderId, long highWatermark, boolean restarts) {
        try (var logs = TestLogs.inMemory()) {
            var compaction = new CompactionConfig(isCompacted, 1_000, 0, Long.MAX_VALUE, 0);
            Partition partition =
                    logs.partition(TestLogs.TOPIC, 0, LogConfig.defaults().with(compaction));
            for (int i = 0; i < records; i++) {
                partition.log().appendAsLeader(batch("a"), 0, AppendOrigin.CLIENT);
            }
            partition.initialCopy().onFetched(2, true, true);

            assertThat(partition.mustRestartCopy(leaderId, highWatermark)).isEqualTo(restarts);
        }
    }

    @Test
    void copyThatHasCaughtUpOnceIsKeptWithAnyLeader() {
        var finished = new InitialCopy();
        finished.onFetched(1, true, true);

        finished.onFetched(1, false, false);

        assertThat(finished.mayBeFromOtherThan(2, true)).isFalse();
    }
}
