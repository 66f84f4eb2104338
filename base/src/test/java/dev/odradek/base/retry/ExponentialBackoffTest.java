package dev.odradek.base.retry;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ExponentialBackoffTest {
    @Test
    void doublesUpToTheMaximumAndResetsOnSuccess() {
        var backoff = new ExponentialBackoff(20, 100);

        assertThat(backoff.onFailure()).isEqualTo(20);
        assertThat(backoff.onFailure()).isEqualTo(40);
        assertThat(backoff.onFailure()).isEqualTo(80);
        for (int i = 0; i < 100; i++) {
            assertThat(backoff.onFailure()).isEqualTo(100);
        }
        assertThat(backoff.failures()).isEqualTo(103);

        backoff.onSuccess();
        assertThat(backoff.onFailure()).isEqualTo(20);
    }

    @Test
    void longDelaysDoNotOverflow() {
        assertThat(ExponentialBackoff.delayMs(Long.MAX_VALUE, 1, 100)).isEqualTo(100);
        assertThat(ExponentialBackoff.delayMs(1L << 40, 23, Long.MAX_VALUE))
                .isEqualTo(Long.MAX_VALUE);
    }
}
