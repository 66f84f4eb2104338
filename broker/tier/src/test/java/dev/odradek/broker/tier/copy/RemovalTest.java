package dev.odradek.broker.tier.copy;

import static dev.odradek.broker.tier.copy.CopyFixture.ID;
import static dev.odradek.broker.tier.copy.CopyFixture.SETTLE_MS;
import static dev.odradek.log.remote.SegmentState.COPY_FINISHED;
import static dev.odradek.log.remote.SegmentState.COPY_STARTED;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.broker.tier.store.StoreHealth.Operation;
import dev.odradek.log.checkpoint.RemoteDeletionsFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Disabling tiered storage, deleting the topic, and the sweep.
class RemovalTest {
    private final CopyFixture broker = CopyFixture.leader();

    @Test
    void disablingDeletesAllRemoteSegmentsAndKeepsTheLocalOnes() {
        broker.tier(1);
        broker.deleteLocalCopies();
        broker.configure("local.retention.bytes", -2);
        broker.tier(2);

        broker.disableTiering();
        broker.run();

        broker.assertRemote();
        assertThat(broker.log().logStartOffset()).isEqualTo(10);
    }

    @Test
    void resettingDeleteOnDisableDoesNotStopTheDeletion() {
        broker.tier(2);
        broker.catchUp = new CompletableFuture<>();
        broker.disableTiering();
        broker.run();

        broker.configure("remote.log.delete.on.disable", false);
        broker.catchUp.complete(null);
        broker.run();

        broker.assertRemote();
        assertThat(broker.catalog.assigned()).isEmpty();
    }

    @Test
    void enablingAgainDuringTheDeletionLosesNothing() {
        broker.tier(40);
        broker.store.fail(Kind.UNAVAILABLE, Operation.DELETE);
        broker.disableTiering();
        assertThat(
                        broker.tasks.runUntil(
                                () -> !broker.store.calls(Operation.DELETE).isEmpty(), 3_000))
                .isTrue();

        broker.configure("remote.storage.enable", true);
        broker.store.heal();
        broker.tasks.runForMs(3 * SETTLE_MS);

        assertThat(broker.log().logStartOffset()).isZero();
        broker.assertRemote(
                IntStream.range(0, 40)
                        .mapToObj(i -> 10 * i + "-" + (10 * i + 9))
                        .toArray(String[]::new));
    }

    /// A pending step can see that tiering is enabled, while the partition's update does not.
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void deletionSurvivesABriefEnabling(int tasksWhileEnabled) {
        broker.tier(2);
        broker.catchUp = new CompletableFuture<>();
        broker.disableTiering();
        broker.run();
        broker.catchUp.complete(null);

        broker.configure("remote.storage.enable", true);
        for (int i = 0; i < tasksWhileEnabled; i++) {
            broker.tasks.runOne();
        }
        broker.disableTiering();
        broker.run();

        broker.assertRemote();
    }

    @Test
    void leaderDeletesTheSegmentsOfADeletedTopic() {
        broker.tier(70);

        broker.deleteTopic();
        broker.tasks.runDue();

        broker.assertRemote();
        assertThat(broker.catalog.assigned()).isEmpty();
    }

    /// AutoMQ issue 806: the upload creates its objects after the other segments are deleted.
    @Test
    void topicDeletedDuringAnUploadLeavesNothing() {
        broker.tier(1);
        broker.holdNextUpload();
        broker.addSegments(1);
        broker.run();
        broker.deleteTopic();
        broker.tasks.runForMs(3 * SETTLE_MS);

        broker.copiers.resume();
        broker.run();

        assertThat(broker.store.calls(Operation.COPY)).hasSize(2);
        broker.assertRemote();
        assertThat(broker.catalog.assigned()).isEmpty();
    }

    @Test
    void followerDeletesTheSegmentsIfTheLeaderDoesNot() {
        broker.tier(2);
        broker.elect(2);
        broker.deleteTopic();
        broker.tasks.runDue();
        broker.assertRemote("0-9", "10-19");

        broker.run();

        broker.assertRemote();
    }

    @Test
    void reassignmentDeletesNothing() {
        broker.tier(2);
        broker.catalog.takeCustody();

        broker.reassignToOtherBroker();
        broker.tasks.runForMs(3 * SETTLE_MS);

        broker.assertRemote("0-9", "10-19");
        assertThat(broker.catalog.assigned()).isEmpty();
    }

    @Test
    void sweepsADeletedTopicWithoutAReplica() {
        broker.tier(2);
        broker.catalog.takeCustody();
        broker.reassignToOtherBroker();
        broker.run();

        broker.deleteTopic();
        broker.run();

        broker.assertRemote();
    }

    @Test
    void sweepsASegmentThatIsRecordedAfterItsTopicWasDeleted() {
        broker.catalog.takeCustody();
        broker.deleteTopic();
        broker.run();

        broker.addForeign(0, 9, 0, COPY_STARTED);
        broker.tasks.runForMs(2 * SETTLE_MS);

        broker.assertRemote();
    }

    @Test
    void sweepSparesATopicThatIsNewerThanTheImage() {
        var stale = new CopyFixture();
        stale.catchUp = new CompletableFuture<>();
        stale.addForeign(0, 9, 5, COPY_FINISHED);
        stale.catalog.takeCustody();
        stale.start();
        stale.tasks.runForMs(3 * SETTLE_MS);

        stale.createTopic(1);
        stale.catchUp.complete(null);
        stale.tasks.runForMs(3 * SETTLE_MS);

        stale.assertRemote("0-9");
    }

    @Test
    void deletesTheSegmentsOfAStrayLogWithoutCustody() {
        var restarted = new CopyFixture();
        restarted.addForeign(0, 9, 0, COPY_FINISHED);

        restarted.createTopic(0);
        restarted.deleteTopic();
        restarted.start(ID);
        restarted.run();

        restarted.assertRemote();
        assertThat(restarted.catalog.assigned()).isEmpty();
    }

    @Test
    void resumesTheDeletionAfterARestartWithoutCustody() throws IOException {
        broker.tier(1);
        broker.store.fail(Kind.UNAVAILABLE, Operation.DELETE);
        broker.deleteTopic();
        broker.run();
        Path file = CopyFixture.DATA.resolve(RemoteDeletionsFile.NAME);

        var restarted = new CopyFixture();
        restarted.disk.mount().writeAtomically(file, requireNonNull(broker.disk.durable(file)));
        restarted.addForeign(0, 9, 0, COPY_FINISHED);
        restarted.start();
        restarted.run();

        restarted.assertRemote();
        assertThat(RemoteDeletionsFile.read(restarted.disk.mount(), CopyFixture.DATA)).isEmpty();
    }

    @Test
    void warnsOfADamagedListOfDeletionsAndContinues() throws IOException {
        var restarted = new CopyFixture();
        restarted
                .disk
                .mount()
                .writeAtomically(
                        CopyFixture.DATA.resolve(RemoteDeletionsFile.NAME),
                        "0\n1\norders 0 ?\n".getBytes(StandardCharsets.UTF_8));
        try (var log = new CapturedLog(CopyManager.class.getPackageName(), Level.WARNING)) {
            restarted.start();

            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains("line 3: expected a topic ID");
        }
        restarted.createTopic(1);
        restarted.tier(1);
    }
}
