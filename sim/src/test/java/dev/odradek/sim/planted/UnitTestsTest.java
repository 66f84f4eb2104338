package dev.odradek.sim.planted;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class UnitTestsTest {
    private static final Semaphore END = new Semaphore(0);

    @Test
    void reportsBlockedTest() {
        String name = BlockingChecks.class.getName();
        try {
            assertThatThrownBy(() -> new UnitTests(name::equals, Duration.ofSeconds(1)))
                    .hasMessageContaining("did not finish without a bug");
        } finally {
            END.release();
        }
    }

    static final class BlockingChecks {
        @Test
        void blocks() {
            END.acquireUninterruptibly();
        }
    }
}
