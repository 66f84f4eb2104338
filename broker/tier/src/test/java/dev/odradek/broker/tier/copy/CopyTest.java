package dev.odradek.broker.tier.copy;

import static dev.odradek.broker.tier.copy.CopyFixture.ID;
import static dev.odradek.broker.tier.copy.CopyFixture.SEGMENT_BYTES;
import static dev.odradek.broker.tier.copy.CopyFixture.SETTLE_MS;
import static dev.odradek.log.remote.SegmentState.COPY_FINISHED;
import static dev.odradek.log.remote.SegmentState.COPY_STARTED;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.broker.tier.store.StoreHealth.Operation;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.remote.CustomMetadata;
import dev.odradek.log.remote.RemoteSegment;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CopyTest {
    private final CopyFixture broker = CopyFixture.leader();

    @Test
    void copiesClosedSegmentsOldestFirst() {
        broker.addSegments(3);
        broker.append(0);
        broker.run();

        broker.assertRemote("0-9", "10-19", "20-29");
        assertThat(broker.store.calls(Operation.COPY))
                .extracting(call -> requireNonNull(call.segment()).startOffset())
                .containsExactly(0L, 10L, 20L);
        assertThat(broker.lastTieredOffset()).isEqualTo(29);
    }

    @Test
    void anIdlePartitionRunsNoTask() {
        broker.tier(2);
        long steps = broker.managerTasks;
        broker.tasks.runForMs(3_600_000);

        assertThat(broker.managerTasks).isEqualTo(steps);
    }

    @Test
    void waitsForTheLastStableOffset() {
        broker.beginTransaction(7);
        broker.log().roll();
        broker.run();
        broker.assertRemote();

        broker.commitTransaction(7);
        broker.run();

        broker.assertRemote("0-0");
    }

    @Test
    void waitsForTheCopyLagTime() {
        broker.configure("remote.copy.lag.ms", 60_000);
        broker.addSegments(1);
        broker.tasks.runForMs(59_000);
        broker.assertRemote();

        broker.run();

        broker.assertRemote("0-9");
    }

    /// The segment's timestamp is then in the future, which makes it due.
    @Test
    void stopsWaitingForTheCopyLagWhenTheClockIsSetBack() {
        broker.configure("remote.copy.lag.ms", 60_000);
        broker.addSegments(1);
        broker.run();
        broker.assertRemote();

        broker.clock.skewWallMs(-3_600_000);
        broker.run();

        broker.assertRemote("0-9");
    }

    @Test
    void keepsWaitingForTheCopyLagWhenTheClockIsSetBackSlightly() {
        broker.configure("remote.copy.lag.ms", 60_000);
        broker.addSegments(1);
        broker.tasks.runForMs(30_000);

        broker.clock.skewWallMs(-10_000);
        broker.tasks.runForMs(39_000);
        broker.assertRemote();
        broker.run();

        broker.assertRemote("0-9");
    }

    @Test
    void waitsForTheCopyLagSize() {
        broker.configure("remote.copy.lag.ms", 3_600_000);
        broker.configure("remote.copy.lag.bytes", 2 * SEGMENT_BYTES);
        broker.addSegments(1);
        broker.append(0);
        broker.run();
        broker.assertRemote();

        broker.append(0);
        broker.run();

        broker.assertRemote("0-9");
    }

    @Test
    void permitsLocalDeletionOnlyAfterTheCopyIsRecordedAsFinished() {
        broker.failRecords(COPY_FINISHED);
        broker.addSegments(1);
        broker.tasks.runForMs(3 * SETTLE_MS);
        assertThat(broker.lastTieredOffset()).isEqualTo(-1);

        broker.openCatalog();
        broker.run();

        broker.assertRemote("0-9");
        assertThat(broker.lastTieredOffset()).isEqualTo(9);
        assertThat(broker.store.calls(Operation.COPY)).hasSize(1);
    }

    @Test
    void uploadsNothingThatTheCatalogDoesNotList() {
        broker.failRecords(COPY_STARTED);
        broker.addSegments(1);
        broker.run();
        assertThat(broker.store.calls(Operation.COPY)).isEmpty();

        broker.openCatalog();
        broker.run();

        broker.assertRemote("0-9");
    }

    @Test
    void deletesObjectsThatAFailedUploadCreatesLate() {
        broker.store.fail(Kind.UNAVAILABLE, Operation.COPY);
        broker.addSegments(1);
        broker.run();
        broker.store.heal();
        broker.run();
        List<RemoteSegment> failed = List.copyOf(broker.catalog.all(ID).unfinished());
        assertThat(failed).isNotEmpty();

        failed.forEach(broker::putObjects);
        broker.tasks.runForMs(SETTLE_MS);

        broker.assertRemote("0-9");
    }

    @Test
    void followerLearnsFromTheCatalogWhatItMayDelete() {
        broker.elect(2);
        broker.replicateSegments(3, 1);
        broker.addForeign(0, 14, 1, COPY_FINISHED);
        RemoteSegment second = broker.addForeign(15, 29, 1, COPY_STARTED);
        broker.run();
        assertThat(broker.lastTieredOffset()).isEqualTo(14);

        broker.changeState(second, COPY_FINISHED);
        broker.run();

        assertThat(broker.lastTieredOffset()).isEqualTo(29);
        assertThat(broker.store.calls(Operation.COPY)).isEmpty();
    }

    @Test
    void laggingFollowerCountsASegmentOnceItHasFetchedItsEpochs() {
        broker.elect(2);
        broker.elect(2);
        broker.replicateSegments(1, 1);
        broker.addForeign(List.of(new EpochEntry(1, 0), new EpochEntry(2, 10)), 19, COPY_FINISHED);
        broker.run();
        assertThat(broker.lastTieredOffset()).isEqualTo(-1);

        broker.replicate(2);
        broker.run();

        assertThat(broker.lastTieredOffset()).isEqualTo(19);
    }

    @Test
    void followerKeepsRecordsThatAreMissingRemotely() {
        broker.elect(2);
        broker.replicateSegments(3, 1);
        broker.addForeign(0, 9, 1, COPY_FINISHED);
        broker.addForeign(20, 29, 1, COPY_FINISHED);
        broker.run();

        assertThat(broker.lastTieredOffset()).isEqualTo(9);
    }

    @Test
    void newLeaderResumesAfterTheCopiesOfItsPredecessor() {
        broker.elect(2);
        broker.replicateSegments(3, 1);
        broker.addForeign(0, 14, 1, COPY_FINISHED);
        broker.elect(1);
        broker.run();

        broker.assertRemote("0-14", "10-19", "20-29");
    }

    /// KAFKA-15241: the copy that reaches beyond the point where the logs parted is no reason to
    /// skip the new leader's records.
    @Test
    void resumesWhereTheLogsPartedAfterAnUncleanElection() {
        broker.elect(2);
        broker.replicateSegments(2, 1);
        broker.addForeign(0, 9, 1, COPY_FINISHED);
        broker.addForeign(10, 39, 1, COPY_FINISHED);
        broker.elect(1);
        broker.addSegments(1);
        broker.run();

        assertThat(broker.store.calls(Operation.COPY))
                .extracting(call -> requireNonNull(call.segment()).startOffset())
                .containsExactly(10L, 20L);
        assertThat(broker.lastTieredOffset()).isEqualTo(29);
    }

    /// KAFKA-19426: there is no deadline after which a catalog that loads slowly is given up.
    @Test
    void copiesAfterASlowStart() {
        var slow = new CopyFixture();
        slow.catalog.unload(ID);
        slow.createTopic(1);
        slow.addSegments(1);
        slow.tasks.runForMs(600_000);
        slow.start();
        slow.tasks.runForMs(3_600_000);
        slow.assertRemote();

        slow.catalog.load(ID);
        slow.run();

        slow.assertRemote("0-9");
    }

    @Test
    void deposedLeaderDeletesAnUploadThatEndsAfterItsSuccessorRemovedTheCopy() {
        broker.holdNextUpload();
        broker.addSegments(1);
        broker.run();
        broker.elect(2);
        broker.deleteAsOther(broker.segments().getFirst());
        broker.run();

        broker.copiers.resume();
        broker.run();

        assertThat(broker.store.calls(Operation.COPY)).hasSize(1);
        broker.assertRemote();
    }

    @Test
    void leaderWithStaleMetadataDeletesAnUploadThatTheCatalogNoLongerLists() {
        broker.holdNextUpload();
        broker.addSegments(1);
        broker.run();
        RemoteSegment removed = broker.segments().getFirst();
        broker.deleteAsOther(removed);

        broker.copiers.resume();
        broker.run();

        assertThat(broker.store.ids()).doesNotContain(removed.id());
        broker.assertRemote("0-9");
    }

    @Test
    void slowCopyFinishesOnlyIfItsWriterIsStillTheLeader() {
        broker.holdNextUpload();
        broker.addSegments(1);
        broker.tasks.runForMs(SETTLE_MS);
        broker.catchUp = new CompletableFuture<>();
        broker.copiers.resume();
        broker.run();

        broker.elect(2);
        broker.catchUp.complete(null);
        broker.run();

        assertThat(broker.segments())
                .extracting(RemoteSegment::state)
                .containsExactly(COPY_STARTED);
    }

    @Test
    void recordsCustomMetadataUpToItsLimit() {
        var metadata = new CustomMetadata(new byte[128]);
        broker.store.returnFromCopy(metadata);
        broker.tier(1);

        assertThat(broker.segments().getFirst().customMetadata()).isEqualTo(metadata);
    }

    @Test
    void copiesWithLargerCustomMetadataIfItsLimitIsRaised() {
        var raised =
                new CopyFixture(Map.of("remote.log.metadata.custom.metadata.max.bytes", "129"));
        raised.start();
        raised.createTopic(1);
        raised.store.returnFromCopy(new CustomMetadata(new byte[129]));

        raised.tier(1);

        raised.assertRemote("0-9");
    }

    @Test
    void stopsCopyingIfCustomMetadataExceedsItsLimit() {
        var metadata = new CustomMetadata(new byte[129]);
        broker.store.returnFromCopy(metadata);
        try (var log = new CapturedLog(CopyManager.class.getPackageName(), Level.WARNING)) {
            broker.addSegments(2);
            broker.tasks.runForMs(60_000);

            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains("129 bytes", "remote.log.metadata.custom.metadata.max.bytes is 128");
        }
        broker.assertRemote();
        assertThat(broker.store.calls(Operation.DELETE))
                .extracting(call -> requireNonNull(call.segment()).customMetadata())
                .containsExactly(metadata);

        broker.store.returnFromCopy(null);
        broker.elect(1);
        broker.run();

        broker.assertRemote("0-9", "10-19");
    }

    @Test
    void disabledCopyingKeepsExpiryAndCanBeResumed() {
        broker.tier(2);
        broker.configure("remote.log.copy.disable", true);
        broker.addSegments(1);
        broker.configure("retention.bytes", 2 * SEGMENT_BYTES);
        broker.run();
        broker.assertRemote("10-19");

        broker.configure("remote.log.copy.disable", false);
        broker.run();

        broker.assertRemote("10-19", "20-29");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void replicaRecoversTheEpochsOfItsRemoteRecords(int leader) {
        broker.tier(1);
        broker.elect(1);
        broker.tier(2);
        broker.elect(2);
        broker.log().tiering().restartFrom(0, 30, LeaderEpochs.EMPTY, new byte[0]);

        broker.elect(leader);
        broker.run();

        assertThat(broker.log().epochs().entries())
                .startsWith(new EpochEntry(0, 0), new EpochEntry(1, 10));
        broker.assertRemote("0-9", "10-19", "20-29");
    }
}
