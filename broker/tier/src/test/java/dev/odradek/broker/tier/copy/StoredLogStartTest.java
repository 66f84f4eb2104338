package dev.odradek.broker.tier.copy;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.tier.lookup.LogStateReader;
import dev.odradek.broker.tier.store.Ownership;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.broker.tier.store.StoreHealth.Operation;
import dev.odradek.log.epoch.EpochEntry;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The store shows a restore which of the offsets 0 to 19 were deleted.
class StoredLogStartTest {
    private final CopyFixture broker = CopyFixture.leader();

    @BeforeEach
    void tierTwoSegments() {
        broker.tier(2);
    }

    @ParameterizedTest
    @ValueSource(longs = {3, 10, 13, 20, 25})
    void storesTheOffsetBeforeAnySegmentIsCopiedOrDeleted(long offset) {
        broker.catchUp = new CompletableFuture<>();
        broker.append(0);
        broker.deleteRecords(offset);
        broker.tasks.runDue();

        assertThat(broker.store.logStarts()).containsExactly(offset);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void storesTheOffsetAfterAnOutage(boolean changesLeader) {
        broker.store.fail(Kind.UNAVAILABLE, Operation.COPY);
        broker.deleteRecords(13);
        broker.run();
        broker.assertRemote("10-19");
        assertThat(broker.store.logStarts()).isEmpty();
        if (changesLeader) {
            broker.elect(2);
            broker.run();
            broker.elect(1);
        }
        broker.store.heal();
        broker.run();

        assertThat(broker.store.logStarts()).containsExactly(13L);
    }

    @Test
    void keepsTheOffsetUntilAllEarlierSegmentsAreDeleted() {
        broker.store.intercept(call -> {
            if (call.operation() == Operation.DELETE
                    && requireNonNull(call.segment()).startOffset() == 0) {
                throw new StoreException(Kind.UNAVAILABLE, "injected failure");
            }
        });

        broker.deleteRecords(20);
        broker.run();
        assertThat(broker.store.logStarts()).containsExactly(20L);

        broker.store.heal();
        broker.run();
        assertThat(broker.store.ids()).isEmpty();
    }

    @Test
    void laterCopiesHaveNoEpochsOfDeletedRecords() throws StoreException {
        broker.deleteRecords(3);
        broker.run();
        broker.tier(1);

        assertThat(
                        LogStateReader.atEnd(broker.store, broker.segments().getLast())
                                .epochs()
                                .entries())
                .containsExactly(new EpochEntry(0, 3));
    }

    @Test
    void storesNothingWithBorrowedSegments() {
        broker.segments().stream().map(Ownership.BORROWED::applyTo).forEach(broker.catalog::add);
        broker.deleteRecords(3);
        broker.run();
        assertThat(broker.store.logStarts()).isEmpty();

        broker.segments().stream().map(Ownership.OWNED::applyTo).forEach(broker.catalog::add);
        broker.run();
        assertThat(broker.store.logStarts()).containsExactly(3L);
    }

    @Test
    void storesNothingWhenWholeSegmentsExpire() {
        broker.configure("retention.bytes", CopyFixture.SEGMENT_BYTES);
        broker.run();

        broker.assertRemote("10-19");
        assertThat(broker.store.logStarts()).isEmpty();
    }
}
