package dev.odradek.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecordFatesTest {
    private final RecordFates fates = new RecordFates();

    @Test
    void onlyAnAcknowledgedRecordCanBeMissing() {
        int lost = fates.onSent(10);
        int failed = fates.onSent(20);
        int received = fates.onSent(30);
        fates.onSent(40);
        fates.onResult(lost, true);
        fates.onResult(failed, false);
        fates.onResult(received, true);
        fates.onReceived(received, 35);

        assertThat(fates.missing(0, 50)).isOne();
        assertThat(fates.missing(11, 50)).isZero();
        assertThat(fates.failed(0, 50)).isOne();
        assertThat(fates.hasResultsBefore(40)).isTrue();
        assertThat(fates.hasResultsBefore(41)).isFalse();
    }

    @Test
    void latenciesAreSortedAndIgnoreDuplicates() {
        int first = fates.onSent(10);
        int second = fates.onSent(20);
        fates.onSent(30);
        fates.onReceived(second, 21);
        fates.onReceived(first, 25);
        fates.onReceived(second, 90);

        assertThat(fates.latencies(0, 50)).containsExactly(1, 15);
        assertThat(fates.latencies(10, 20)).containsExactly(15);
    }
}
