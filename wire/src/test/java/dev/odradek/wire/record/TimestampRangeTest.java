package dev.odradek.wire.record;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimestampRangeTest {
    @Test
    void findsItsOwnHint() {
        var range = new TimestampRange(5, Long.MAX_VALUE);

        assertThat(TimestampRange.find("out of range; " + range.hint())).isEqualTo(range);
    }

    @ParameterizedTest
    @ValueSource(strings = {"out of range", "within [9, 1]", "within [0, 99999999999999999999]"})
    void ignoresMessageWithoutValidRange(String message) {
        assertThat(TimestampRange.find(message)).isNull();
    }
}
