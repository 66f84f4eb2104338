package dev.odradek.broker.tier.copy;

import static dev.odradek.broker.tier.copy.CopyFixture.ID;
import static dev.odradek.broker.tier.copy.CopyFixture.SEGMENT_BYTES;
import static dev.odradek.broker.tier.copy.CopyFixture.SETTLE_MS;
import static dev.odradek.log.remote.SegmentState.COPY_FINISHED;
import static dev.odradek.log.remote.SegmentState.COPY_STARTED;
import static dev.odradek.log.remote.SegmentState.DELETE_STARTED;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.FollowerFetch;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.broker.tier.store.StoreHealth.Operation;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.wire.ErrorCode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ExpiryTest {
    private final CopyFixture broker = CopyFixture.leader();

    private void deleteRecordsBefore(long offset) {
        assertThat(broker.partition(0).deleteRecordsBefore(offset, _ -> {}))
                .isEqualTo(ErrorCode.NONE);
    }

    @Test
    void expiresEachSegmentAtItsTime() {
        broker.configure("retention.ms", 100_000);
        broker.tier(1);
        broker.tasks.runForMs(50_000);
        broker.tier(1);
        broker.tasks.runForMs(43_000);
        broker.assertRemote("0-9", "10-19");

        broker.run();

        broker.assertRemote("10-19");
        assertThat(broker.log().logStartOffset()).isEqualTo(10);
    }

    @Test
    void segmentStartsIncludeTheRemoteRecordsThatRemain() {
        broker.tier(2);
        broker.deleteLocalCopies();
        deleteRecordsBefore(3);

        assertThat(broker.log().segmentStartsBefore(Long.MAX_VALUE, 5)).containsExactly(20L, 3L);
        assertThat(broker.log().segmentStartsBefore(0, 5)).containsExactly(3L);
    }

    @Test
    void noticesAJumpOfTheClock() {
        broker.configure("retention.ms", 86_400_000);
        broker.tier(1);
        broker.deleteLocalCopies();

        broker.clock.skewWallMs(86_400_000);
        broker.run();

        broker.assertRemote();
    }

    @Test
    void expiresBySizeAsTheActiveSegmentGrows() {
        broker.configure("retention.bytes", 3 * SEGMENT_BYTES);
        broker.tier(3);
        broker.assertRemote("0-9", "10-19", "20-29");

        broker.append(0);
        broker.run();

        broker.assertRemote("10-19", "20-29");
    }

    /// KAFKA-20732: segments that are both local and remote count once, also before a new leader
    /// knows how far its predecessor has copied.
    @Test
    void newLeaderCountsNoByteTwice() {
        broker.configure("retention.bytes", 4 * SEGMENT_BYTES);
        broker.catalog.unload(ID);
        broker.elect(2);
        broker.replicateSegments(4, 1);
        broker.addForeign(0, 19, 1, COPY_FINISHED);
        broker.addForeign(20, 34, 1, COPY_FINISHED);
        broker.elect(1);
        broker.run();
        broker.catalog.load(ID);
        broker.run();

        assertThat(broker.log().logStartOffset()).isZero();
        broker.assertRemote("0-19", "20-34", "30-39");
    }

    /// KAFKA-17062: failed copies do not count towards `retention.bytes`.
    @Test
    void failedCopiesDoNotExpireRetainedRecords() {
        broker.configure("retention.bytes", 3 * SEGMENT_BYTES);
        broker.tier(2);
        broker.store.fail(Kind.UNAVAILABLE, Operation.COPY, Operation.DELETE);
        broker.addSegments(1);
        broker.addForeign(20, 29, 0, COPY_STARTED);
        broker.tasks.runForMs(9_000);

        assertThat(broker.catalog.all(ID).unfinished()).hasSizeGreaterThan(3);
        assertThat(broker.log().logStartOffset()).isZero();
    }

    /// KAFKA-16511: a segment that lies within another expires too.
    @Test
    void expiresOverlappingSegments() {
        broker.tier(3);
        broker.addForeign(0, 24, 0, COPY_FINISHED);
        broker.addForeign(5, 12, 0, COPY_FINISHED);
        broker.deleteLocalCopies();

        broker.configure("retention.ms", 1_000);
        broker.tasks.runForMs(5_000);

        broker.assertRemote();
        assertThat(broker.log().logStartOffset()).isEqualTo(30);
    }

    /// KAFKA-17428: a deletion that has failed is retried, also by the next leader.
    @Test
    void retriesFailedDeletions() {
        broker.tier(3);
        broker.store.fail(Kind.UNAVAILABLE, Operation.DELETE);
        deleteRecordsBefore(10);
        broker.run();
        broker.changeState(broker.segments().get(1), DELETE_STARTED);
        broker.elect(1);
        broker.run();
        assertThat(broker.store.calls(Operation.DELETE)).hasSizeGreaterThan(2);

        broker.store.heal();
        broker.tasks.runForMs(2 * SETTLE_MS);

        broker.assertRemote("20-29");
    }

    @ParameterizedTest
    @EnumSource(names = {"DELETE_STARTED", "DELETE_FINISHED"})
    void retriesFailedRecords(SegmentState state) {
        broker.tier(1);
        broker.failRecords(state);
        deleteRecordsBefore(10);
        broker.run();
        assertThat(broker.store.ids()).hasSize(state == DELETE_STARTED ? 1 : 0);

        broker.openCatalog();
        broker.run();

        broker.assertRemote();
    }

    @Test
    void aSegmentThatCannotBeDeletedHoldsUpOnlyTheOneWithTheLogStart() {
        broker.tier(40);
        broker.store.intercept(call -> {
            if (requireNonNull(call.segment()).startOffset() == 0) {
                throw new StoreException(Kind.MISCONFIGURED, "the object is locked");
            }
        });
        deleteRecordsBefore(400);
        broker.tasks.runForMs(10_000);

        assertThat(broker.segments())
                .extracting(RemoteSegment::startOffset)
                .containsExactly(0L, 390L);
    }

    @Test
    void deleteRecordsKeepsTheSegmentWithTheLogStart() {
        broker.tier(3);
        deleteRecordsBefore(15);
        broker.run();

        broker.assertRemote("10-19", "20-29");
        assertThat(broker.log().logStartOffset()).isEqualTo(15);
    }

    /// Redpanda issue 27952: remote segments that begin below the log start never lower it, and the
    /// records are not copied again.
    @Test
    void deleteRecordsIsNeverUndone() {
        broker.tier(3);
        broker.store.fail(Kind.UNAVAILABLE, Operation.DELETE);
        deleteRecordsBefore(25);
        broker.elect(2);
        broker.run();
        broker.elect(1);
        broker.configure("retention.bytes", 100 * SEGMENT_BYTES);
        broker.run();
        broker.store.heal();
        broker.run();

        assertThat(broker.log().logStartOffset()).isEqualTo(25);
        broker.assertRemote("20-29");
        assertThat(broker.store.calls(Operation.COPY)).hasSize(3);
    }

    @Test
    void logStartIsDurableBeforeADeletionIsRecorded() {
        broker.tier(2);
        List<String> checkpoints = new ArrayList<>();
        broker.catalog.gate(_ -> {
            byte[] file =
                    broker.disk.durable(CopyFixture.DATA.resolve("log-start-offset-checkpoint"));
            checkpoints.add(file == null ? "" : new String(file, StandardCharsets.UTF_8));
            return CompletableFuture.completedFuture(null);
        });
        deleteRecordsBefore(10);
        broker.run();

        assertThat(checkpoints.getFirst()).contains("orders 0 10");
    }

    @Test
    void waitsUntilFollowersHaveTheLogStart() {
        broker.tier(2);
        broker.isOtherAlive = true;
        broker.partition(0).onFollowerFetch(new FollowerFetch(2, -1, 0, 20, 0, 20));
        deleteRecordsBefore(10);
        broker.tasks.runForMs(20_000);
        broker.assertRemote("0-9", "10-19");

        broker.partition(0).onFollowerFetch(new FollowerFetch(2, -1, 0, 20, 10, 20));
        broker.run();

        broker.assertRemote("10-19");
    }

    @Test
    void doesNotWaitForeverForAFollowerThatHasStopped() {
        broker.tier(2);
        broker.isOtherAlive = true;
        deleteRecordsBefore(10);
        broker.tasks.runForMs(65_000);

        broker.assertRemote("10-19");
    }

    @Test
    void leaderWithStaleMetadataDeletesNothing() {
        broker.tier(1);
        broker.catchUp = new CompletableFuture<>();
        broker.addForeign(10, 19, 1, COPY_STARTED);
        deleteRecordsBefore(10);
        broker.tasks.runForMs(3 * SETTLE_MS);

        broker.elect(2);
        broker.catchUp.complete(null);
        broker.tasks.runForMs(3 * SETTLE_MS);

        assertThat(broker.segments())
                .extracting(RemoteSegment::state)
                .containsExactly(COPY_FINISHED, COPY_STARTED);
        assertThat(broker.store.ids()).hasSize(2);
    }

    @Test
    void retriesIfTheControllerIsUnavailable() {
        broker.tier(1);
        broker.catchUp = CompletableFuture.failedFuture(CopyFixture.unavailable());
        deleteRecordsBefore(10);
        broker.run();
        broker.assertRemote("0-9");

        broker.catchUp = CompletableFuture.completedFuture(null);
        broker.run();

        broker.assertRemote();
    }

    @Test
    void newLeaderTakesOverTheLogStartFromTheFirstRemoteSegment() {
        broker.elect(2);
        broker.replicateSegments(3, 1);
        broker.addForeign(20, 29, 1, COPY_FINISHED);
        broker.deleteAsOther(broker.addForeign(0, 19, 1, COPY_FINISHED));
        broker.elect(1);
        broker.run();

        assertThat(broker.log().logStartOffset()).isEqualTo(20);
        broker.assertRemote("20-29");
    }

    @Test
    void raisesTheLogStartIfADeposedLeaderDeletesRemoteRecords() {
        broker.tier(2);
        broker.deleteLocalCopies();

        broker.deleteAsOther(broker.segments().getFirst());
        broker.run();

        assertThat(broker.log().logStartOffset()).isEqualTo(10);
    }

    @Test
    void deletesAnAbandonedCopyAndItsLateObjects() {
        RemoteSegment abandoned = broker.addForeign(0, 9, 0, COPY_STARTED);
        broker.tasks.runForMs(SETTLE_MS + 3_000);
        assertThat(broker.store.ids()).isEmpty();

        broker.putObjects(abandoned);
        broker.tasks.runForMs(SETTLE_MS);

        broker.assertRemote();
    }

    @Test
    void keepsAnUnfinishedCopyUntilAnotherHasReplacedIt() {
        broker.append(0);
        RemoteSegment late = broker.addForeign(0, 9, 0, COPY_STARTED);
        broker.tasks.runForMs(3 * SETTLE_MS);
        assertThat(broker.segments()).containsExactly(late);

        broker.log().roll();
        broker.addSegments(1);
        broker.tasks.runForMs(3 * SETTLE_MS);

        broker.assertRemote("0-9", "10-19");
        assertThat(broker.store.ids()).doesNotContain(late.id());
    }

    @Test
    void keepsACopyThatItsWriterFinishesAfterTheTakeover() {
        broker.append(0);
        RemoteSegment late = broker.addForeign(0, 9, 0, COPY_STARTED);
        broker.tasks.runForMs(SETTLE_MS - 1_000);
        broker.changeState(late, COPY_FINISHED);
        broker.tasks.runForMs(3 * SETTLE_MS);

        broker.assertRemote("0-9");
    }

    @Test
    void newLeaderCopiesLocalRecordsAgainIfNoDeletionIsRecorded() {
        broker.elect(2);
        broker.replicateSegments(3, 1);
        broker.addForeign(20, 29, 1, COPY_FINISHED);
        broker.elect(1);
        broker.run();

        assertThat(broker.log().logStartOffset()).isZero();
        broker.assertRemote("0-9", "10-19", "20-29");
    }
}
