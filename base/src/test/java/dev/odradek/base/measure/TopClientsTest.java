package dev.odradek.base.measure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.time.Clock;
import org.junit.jupiter.api.Test;

class TopClientsTest {
    private long nowMs;
    private final TopClients top =
            new TopClients(
                    new Clock() {
                        @Override
                        public long wallMs() {
                            return 0;
                        }

                        @Override
                        public long nanoTime() {
                            return nowMs * 1_000_000;
                        }
                    });

    @Test
    void findsTheHeaviestClientAmongMany() {
        for (int i = 0; i < 10_000; i++) {
            top.add("User:other" + i, "other" + i, "10.1.0." + i, 1);
            if (i % 10 == 0) {
                top.add("User:shop", "producer-" + i, "10.0.0.7", 1);
            }
        }

        assertThat(top.describe())
                .contains(
                        "principals \"User:shop\" (",
                        "client IDs \"producer-*\" (",
                        "addresses 10.0.0.7 (");
    }

    @Test
    void escapesAndTruncatesNames() {
        top.add("a\nb", "c".repeat(30_000), "10.0.0.7", 2);

        assertThat(top.describe())
                .doesNotContain("\n")
                .hasSizeLessThan(300)
                .endsWith("10.0.0.7 (2)");
    }

    @Test
    void forgetsEarlierDays() {
        top.add("User:old", "old", "10.0.0.1", 1_000);
        nowMs += 25 * 3_600_000;
        top.add("User:new", "new", "10.0.0.2", 1);

        assertThat(top.describe()).contains("User:new").doesNotContain("old");
    }
}
