package dev.odradek.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OffsetQueryTest {
    /// The special timestamps of KIP-734, KIP-405, KIP-1005 and KIP-1023.
    @ParameterizedTest
    @CsvSource({"-3, 7", "-4, 8", "-5, 9", "-6, 11"})
    void supportsSpecialTimestampFromTheVersionThatIntroducedIt(long timestamp, short version) {
        assertThat(OffsetQuery.isSupported(timestamp, version)).isTrue();
        assertThat(OffsetQuery.isSupported(timestamp, (short) (version - 1))).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"1, true", "0, true", "-1, false", "-2, false", "-3, true", "-4, false"})
    void searchesOnlyForATimeOrTheLargestTimestamp(long timestamp, boolean isSearch) {
        assertThat(OffsetQuery.isSearch(timestamp)).isEqualTo(isSearch);
    }
}
