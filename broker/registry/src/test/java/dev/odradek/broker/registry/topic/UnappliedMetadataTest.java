package dev.odradek.broker.registry.topic;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class UnappliedMetadataTest {
    private long committedUntil = 10;
    private final UnappliedMetadata lag = new UnappliedMetadata(() -> committedUntil);

    @Test
    void isBehindUntilTheLastCommittedRecordIsApplied() {
        lag.onApplied(8);
        assertThat(lag.isBehind()).isTrue();

        lag.onApplied(9);
        assertThat(lag.isBehind()).isFalse();
    }

    @Test
    void catchesUpOnceWithALogThatKeepsGrowing() {
        assertThat(lag.isBehind()).isTrue();
        committedUntil = 20;
        lag.onApplied(9);

        assertThat(lag.isBehind()).isFalse();
        assertThat(lag.isBehind()).isTrue();
    }

    @Test
    void waitsForWhatWasCommittedDuringAnInterruption() {
        assertThat(lag.isBehind()).isTrue();
        committedUntil = 20;
        lag.onInterrupted();
        lag.onApplied(9);

        assertThat(lag.isBehind()).isTrue();
    }
}
