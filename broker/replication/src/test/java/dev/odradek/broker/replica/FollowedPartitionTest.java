package dev.odradek.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.TestLogs;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FollowedPartitionTest {
    @ParameterizedTest
    @CsvSource({
        "5, 6, true",
        // The leader may be waiting for this replica.
        "5, 5, false",
        // The replica had all committed records.
        "0, 6, false"
    })
    void emptyReplicaIsLeftBehindOnlyIfTheHighWatermarkAdvancesAboveIt(
            long first, long second, boolean isLeftBehind) {
        try (var logs = TestLogs.inMemory()) {
            var followed = new FollowedPartition(logs.partition(0), 0);

            assertThat(followed.onLeaderHighWatermark(first)).isFalse();
            assertThat(followed.onLeaderHighWatermark(second)).isEqualTo(isLeftBehind);
        }
    }
}
