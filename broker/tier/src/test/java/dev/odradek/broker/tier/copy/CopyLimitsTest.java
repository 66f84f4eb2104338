package dev.odradek.broker.tier.copy;

import static dev.odradek.broker.tier.copy.CopyFixture.SEGMENT_BYTES;
import static dev.odradek.broker.tier.copy.CopyFixture.SETTLE_MS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.broker.tier.store.StoreHealth;
import dev.odradek.broker.tier.store.StoreHealth.Operation;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;

class CopyLimitsTest {
    private static final String THREADS = "remote.log.manager.copier.thread.pool.size";
    private static final String QUOTA = "remote.log.manager.copy.max.bytes.per.second";
    private static final int PARTITIONS = 100;

    private final CopyFixture broker = new CopyFixture();

    private void closeOneSegmentPerPartition() {
        broker.start();
        broker.createTopic(PARTITIONS);
        for (int index = 0; index < PARTITIONS; index++) {
            broker.append(index);
            broker.partition(index).log().roll();
        }
    }

    /// Aiven issue 820: a store holds buffers for each upload, so their number must be bounded.
    @Test
    void runsNoMoreCopiesThanThereAreThreads() {
        broker.copiers.hold();
        closeOneSegmentPerPartition();
        broker.run();
        assertThat(broker.copiers.heldCount()).isEqualTo(10);

        broker.configureBrokers(THREADS, 15);
        broker.run();
        assertThat(broker.copiers.heldCount()).isEqualTo(15);

        broker.copiers.resume();
        broker.run();
        assertThat(broker.store.ids()).hasSize(PARTITIONS);
    }

    @Test
    void allPartitionsBackOffTogetherAndLogOneLineDuringAnOutage() {
        try (var log = new CapturedLog(StoreHealth.class.getName(), Level.INFO)) {
            broker.store.fail(Kind.UNAVAILABLE, Operation.COPY, Operation.DELETE);
            closeOneSegmentPerPartition();
            broker.tasks.runForMs(20_000);

            // The backoff reaches at least 1.6 s after two rounds, and each round has ten copies.
            assertThat(broker.store.calls(Operation.COPY)).hasSizeBetween(50, 160);
            assertThat(log.lines())
                    .containsExactly(
                            "Failed to copy a segment to remote storage: injected failure. Retrying");
            assertThat(broker.health.failure()).contains("injected failure");

            broker.store.heal();
            broker.tasks.runForMs(2 * SETTLE_MS);

            assertThat(log.lines()).hasSize(2).endsWith("Remote storage is available again");
        }
        assertThat(broker.health.failure()).isNull();
        assertThat(broker.store.ids()).hasSize(PARTITIONS);
    }

    @Test
    void keepsToTheQuotaAndAppliesANewOneAtOnce() {
        broker.configureBrokers(QUOTA, SEGMENT_BYTES);
        closeOneSegmentPerPartition();
        broker.tasks.runUntil(() -> !broker.store.ids().isEmpty(), 3_000);
        broker.tasks.runForMs(10_500);

        // One segment per second, a burst of one window, and the copy that exceeds the quota.
        assertThat(broker.store.ids()).hasSize(12);
        assertThat((Double) broker.manager.throttleTimesMs().read("Max")).isBetween(900.0, 1_100.0);

        broker.configureBrokers(QUOTA, Long.MAX_VALUE);
        broker.tasks.runDue();

        assertThat(broker.store.ids()).hasSize(PARTITIONS);
    }

    @Test
    void storeThatDeniesOnlyListingIsHealthyAfterACopy() {
        broker.store.fail(Kind.MISCONFIGURED, Operation.PROBE);
        broker.start();
        broker.createTopic(1);
        broker.tier(1);
        broker.tasks.runForMs(600_000);

        assertThat(broker.health.failure()).isNull();
    }

    @Test
    void reportsWrongCredentialsBeforeAnySegmentIsClosed() {
        broker.store.fail(Kind.MISCONFIGURED, Operation.PROBE);
        broker.start();
        assertThat(broker.health.failure())
                .isEqualTo("Failed to access remote storage: injected failure");

        broker.store.heal();
        broker.run();

        assertThat(broker.health.failure()).isNull();
    }
}
