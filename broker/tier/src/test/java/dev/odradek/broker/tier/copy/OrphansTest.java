package dev.odradek.broker.tier.copy;

import static dev.odradek.log.remote.SegmentState.COPY_FINISHED;
import static dev.odradek.log.remote.SegmentState.DELETE_STARTED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.log.remote.RemoteSegments;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;

/// Remote segments that nothing refers to, and whose deletion is not recorded.
class OrphansTest {
    private final CopyFixture broker = new CopyFixture();

    private void lead() {
        broker.start();
        broker.createTopic(1);
    }

    /// Elects the empty replica, after broker 2 has copied 20 records.
    private void loseTheLog() {
        lead();
        broker.elect(2);
        broker.addForeign(0, 9, 1, COPY_FINISHED);
        broker.addForeign(10, 19, 1, COPY_FINISHED);
        broker.elect(1);
        broker.append(0);
        broker.run();
    }

    @Test
    void keepsAndReportsATopicThatIsAbsentAtStartup() throws Exception {
        broker.addForeign(0, 9, 0, COPY_FINISHED);
        broker.catalog.takeCustody();
        try (var log = new CapturedLog(CopyManager.class.getPackageName(), Level.WARNING)) {
            broker.start(CopyFixture.ID);
            broker.tasks.runForMs(3 * CopyFixture.SETTLE_MS);

            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains("orders-0", "odradek-orphans.sh");
        }
        broker.assertRemote("0-9");
        assertThat(broker.storageGauge("OrphanedBytes")).isEqualTo(CopyFixture.SEGMENT_BYTES);
    }

    @Test
    void keepsATopicThatASnapshotLacksUntilTheOperatorDeletesIt() throws Exception {
        lead();
        broker.tier(2);
        broker.forgetTopic();
        broker.run();
        broker.assertRemote("0-9", "10-19");

        broker.changeState(broker.segments().getFirst(), DELETE_STARTED);
        broker.tasks.runForMs(2 * CopyFixture.SETTLE_MS);

        broker.assertRemote("10-19");
        assertThat(broker.storageGauge("OrphanedSegments")).isOne();
    }

    @Test
    void anEarlierDeletionDoesNotApplyToARestoredTopic() {
        lead();
        broker.deleteTopic();
        broker.run();
        broker.createTopic(1);
        broker.tier(1);

        broker.forgetTopic();
        broker.run();

        broker.assertRemote("0-9");
    }

    @Test
    void stopsReportingAPartitionThatReturnsOnAnotherBroker() throws Exception {
        broker.addForeign(0, 9, 0, COPY_FINISHED);
        broker.start(CopyFixture.ID);
        broker.run();

        broker.createTopic(1);
        broker.reassignToOtherBroker();
        broker.run();

        assertThat(broker.storageGauge("OrphanedSegments")).isZero();
    }

    @Test
    void keepsTheSegmentsOfALostLogUntilTheOperatorDeletesThem() throws Exception {
        loseTheLog();
        broker.assertRemote("0-9", "10-19");
        assertThat(broker.storageGauge("OrphanedSegments")).isEqualTo(2);

        broker.segments().forEach(each -> broker.changeState(each, DELETE_STARTED));
        broker.tasks.runForMs(2 * CopyFixture.SETTLE_MS);

        broker.assertRemote();
        assertThat(broker.log().logStartOffset()).isZero();
        assertThat(broker.storageGauge("OrphanedSegments")).isZero();
    }

    @Test
    void segmentsOfALostLogExpire() {
        loseTheLog();
        broker.configure("retention.ms", 20_000);
        broker.tasks.runForMs(10_000);
        broker.assertRemote("0-9", "10-19");

        broker.tasks.runForMs(10_000);

        broker.assertRemote();
    }

    @Test
    void keepsTheRemoteRecordsOfATopicWhoseTieringWasForgotten() {
        lead();
        broker.tier(2);
        broker.deleteLocalCopies();

        broker.configure("remote.storage.enable", false);
        broker.run();
        broker.configure("remote.storage.enable", true);
        broker.tier(1);

        assertThat(broker.log().logStartOffset()).isZero();
        broker.assertRemote("0-9", "10-19", "20-29");
    }

    @Test
    void logWithoutTieringAndRemoteSegmentsStartsAtItsFirstSegment() {
        lead();
        broker.tier(2);
        broker.deleteLocalCopies();

        broker.configure("remote.storage.enable", false);
        broker.store.ids().clear();
        broker.catalog.replace(CopyFixture.ID, RemoteSegments.EMPTY);
        broker.run();

        assertThat(broker.log().logStartOffset()).isEqualTo(20);
    }
}
