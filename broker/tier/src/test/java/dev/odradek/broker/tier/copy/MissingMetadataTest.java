package dev.odradek.broker.tier.copy;

import static dev.odradek.broker.tier.copy.CopyFixture.ID;
import static dev.odradek.broker.tier.copy.CopyFixture.SEGMENT_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.broker.tier.store.StoreHealth.Operation;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.remote.IndexType;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.wire.ErrorCode;
import java.util.Map;
import java.util.logging.Level;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A leader whose offsets 0 to 19 are only in remote storage, and whose catalog does not list them.
class MissingMetadataTest {
    private final CopyFixture broker = CopyFixture.leader();

    @BeforeEach
    void tierTwoSegments() {
        broker.tier(2);
        broker.deleteLocalCopies();
        broker.configure("local.retention.bytes", -2);
    }

    private void loseMetadata() {
        broker.catalog.replace(ID, RemoteSegments.EMPTY);
    }

    private static CapturedLog warnings() {
        return new CapturedLog(CopyManager.class.getPackageName(), Level.WARNING);
    }

    @Test
    void keepsTheLogStartAndLogsOneError() {
        try (var log = warnings()) {
            loseMetadata();
            broker.run();
            broker.addSegments(1);
            broker.run();

            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains("offsets 0 to 19", "kafka-delete-records.sh with offset 20");
        }
        assertThat(broker.log().logStartOffset()).isZero();
        assertThat(broker.segments()).isEmpty();
    }

    @Test
    void newLeaderLosesNothingOnceTheMetadataIsRepaired() {
        RemoteSegments intact = broker.catalog.all(ID);
        broker.elect(2);
        loseMetadata();
        broker.elect(1);
        broker.addSegments(1);
        broker.run();

        broker.catalog.replace(ID, intact);
        broker.run();

        assertThat(broker.log().logStartOffset()).isZero();
        broker.assertRemote("0-9", "10-19", "20-29");
    }

    @Test
    void keepsLocalSegmentsWhoseCopiesAreNoLongerListed() {
        broker.tier(1);
        loseMetadata();
        broker.run();

        broker.deleteLocalCopies();

        assertThat(broker.log().localStartOffset()).isEqualTo(20);
    }

    @Test
    void keepsACopyWhoseCompletionIsLostBeforeItsAcknowledgment() {
        broker.failRecords(SegmentState.COPY_FINISHED);
        broker.addSegments(1);
        broker.run();
        RemoteSegment copy =
                broker.changeState(broker.segments().getLast(), SegmentState.COPY_FINISHED);

        loseMetadata();
        broker.openCatalog();
        broker.tasks.runForMs(3 * CopyFixture.SETTLE_MS);

        assertThat(broker.store.ids()).hasSize(3).contains(copy.id());
    }

    @Test
    void dropsACopyThatWasWaitingForTheQuota() {
        broker.configureBrokers("remote.log.manager.copy.max.bytes.per.second", 1);
        broker.addSegments(3);
        broker.run();
        assertThat(broker.lastTieredOffset()).isLessThan(49);

        loseMetadata();
        broker.configureBrokers("remote.log.manager.copy.max.bytes.per.second", Long.MAX_VALUE);
        broker.run();

        assertThat(broker.segments()).isEmpty();
        assertThat(broker.log().logStartOffset()).isZero();
    }

    @Test
    void resumesOnceTheRecordsAreGivenUp() {
        loseMetadata();
        broker.addSegments(1);
        broker.run();

        assertThat(broker.partition(0).deleteRecordsBefore(20, _ -> {})).isEqualTo(ErrorCode.NONE);
        broker.run();

        assertThat(broker.lastTieredOffset()).isEqualTo(29);
    }

    @Test
    void resumesOnceRetentionHasPassedTheRecords() {
        loseMetadata();
        broker.addSegments(3);
        broker.configure("retention.bytes", 2 * SEGMENT_BYTES);
        broker.run();

        broker.log().maintenance().applyRetention();
        broker.run();

        assertThat(broker.log().logStartOffset()).isEqualTo(30);
        assertThat(broker.lastTieredOffset()).isEqualTo(49);
    }

    @Test
    void raisesTheLogStartWithAWarningIfAnotherLeaderHasDeletedAllSegments() {
        broker.elect(2);
        broker.segments().forEach(broker::deleteAsOther);
        try (var log = warnings()) {
            broker.elect(1);
            broker.run();

            assertThat(log.lines()).singleElement().asString().contains("from 0 to 20");
        }
        assertThat(broker.log().logStartOffset()).isEqualTo(20);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void reportsAGapAndKeepsTheLogStartIfOneSegmentIsNotListed(int listed) throws Exception {
        broker.catalog.replace(ID, RemoteSegments.EMPTY.with(broker.segments().get(listed)));
        broker.elect(1);
        broker.tier(1);

        assertThat(broker.log().logStartOffset()).isZero();
        assertThat(broker.storageGauge("PartitionsWithGaps")).isOne();
    }

    @Test
    void keepsTheOnlyCopyOfRecordsIfItIsListedAsUnfinished() {
        broker.catalog.replace(
                ID,
                broker.catalog
                        .all(ID)
                        .with(
                                broker.segments()
                                        .getLast()
                                        .withState(SegmentState.COPY_STARTED, 1, 0)));
        broker.tasks.runForMs(3 * CopyFixture.SETTLE_MS);

        assertThat(broker.store.ids()).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 3 * CopyFixture.SETTLE_MS})
    void keepsAnUnfinishedCopyWhoseLocalSegmentIsDeletedLater(long delayMs) {
        broker.tier(2);
        RemoteSegment copy = broker.segments().get(2);
        broker.catalog.replace(
                ID, broker.catalog.all(ID).with(copy.withState(SegmentState.COPY_STARTED, 1, 0)));

        broker.tasks.runForMs(delayMs);
        broker.deleteLocalCopies();
        broker.tasks.runForMs(3 * CopyFixture.SETTLE_MS);

        assertThat(broker.store.ids()).contains(copy.id());
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void keepsTheLogStartIfTheEpochsAreLostToo(boolean losesAll, boolean isPlugin)
            throws Exception {
        RemoteSegments intact = broker.catalog.all(ID);
        if (isPlugin) {
            broker.store.disableListing();
        }
        broker.loseRemoteEpochs();
        broker.catalog.replace(
                ID,
                losesAll
                        ? RemoteSegments.EMPTY
                        : intact.without(broker.segments().getFirst().id()));
        broker.elect(1);
        broker.addSegments(1);
        broker.run();
        assertThat(broker.storageGauge("PartitionsWithGaps")).isOne();

        broker.catalog.replace(ID, intact);
        broker.run();
        assertThat(broker.log().logStartOffset()).isZero();
        assertThat(broker.storageGauge("PartitionsWithGaps")).isZero();
        broker.assertRemote("0-9", "10-19", "20-29");
    }

    @ParameterizedTest
    @EnumSource(names = {"UNAVAILABLE", "MISCONFIGURED"})
    void raisesAnOutdatedLogStartOnlyOnceTheStoreShowsNoRecords(Kind failure) {
        broker.store.ids().clear();
        broker.store.fail(failure, Operation.PROBE);
        broker.loseRemoteEpochs();
        loseMetadata();
        broker.run();
        assertThat(broker.log().logStartOffset()).isZero();

        broker.store.heal();
        broker.elect(1);
        broker.tier(1);
        assertThat(broker.log().logStartOffset()).isEqualTo(20);
    }

    @Test
    void takesAnOutdatedLogStartFromTheFirstCopyOfAPlugin() {
        RemoteSegment first = broker.segments().getLast();
        broker.store.disableListing();
        broker.store.put(
                first,
                new byte[0],
                Map.of(IndexType.LEADER_EPOCH, EpochCheckpoint.encode(first.epochs())));
        broker.loseRemoteEpochs();
        broker.catalog.replace(ID, RemoteSegments.EMPTY.with(first));
        broker.run();

        assertThat(broker.log().logStartOffset()).isEqualTo(10);
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true"})
    void keepsOnlyStoredRecordsIfTheConfigIsLostToo(boolean isStored, boolean losesEpochs) {
        if (losesEpochs) {
            broker.loseRemoteEpochs();
        }
        if (!isStored) {
            broker.store.ids().clear();
        }
        loseMetadata();
        broker.configure("remote.storage.enable", false);
        broker.run();

        assertThat(broker.log().logStartOffset()).isEqualTo(isStored ? 0 : 20);
    }

    @Test
    void copiesNothingWhileAGapHidesTheEpochsOfEarlierSegments() {
        RemoteSegments intact = broker.catalog.all(ID);
        broker.loseRemoteEpochs();
        broker.catalog.replace(ID, intact.without(broker.segments().getLast().id()));
        try (var log = warnings()) {
            broker.addSegments(1);
            broker.run();
            assertThat(log.lines())
                    .filteredOn(line -> line.contains("lacks the leader epochs"))
                    .hasSize(1);
        }
        assertThat(broker.store.ids()).hasSize(2);

        broker.catalog.replace(ID, intact);
        broker.run();
        broker.assertRemote("0-9", "10-19", "20-29");
    }
}
