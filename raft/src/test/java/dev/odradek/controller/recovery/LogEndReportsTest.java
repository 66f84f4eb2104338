package dev.odradek.controller.recovery;

import static dev.odradek.controller.TestCluster.assigned;
import static dev.odradek.controller.TestCluster.assignment;
import static dev.odradek.metadata.PartitionRegistration.NO_LEADER;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.TestCluster;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.codec.Uuid;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the elections that wait for brokers to report where their logs end. The partition has its
/// replicas on the brokers 1 to 3, and `min.insync.replicas` is 2.
class LogEndReportsTest {
    private TestCluster cluster = TestCluster.fresh();
    private Uuid topicId = Uuid.ZERO;

    private void create() {
        topicId = cluster.brokers(1, 2, 3).create(assigned("t", assignment(0, 1, 2, 3))).topicId();
        configure("min.insync.replicas", "2");
        List.of(1, 2, 3).forEach(this::heartbeat);
    }

    private void configure(String name, String value) {
        assertThat(cluster.alterConfig(ConfigResource.Type.TOPIC, "t", name, 0, value)).isZero();
    }

    private void fence(int... brokers) {
        for (int broker : brokers) {
            cluster.heartbeat(broker, request -> request.wantFence(true));
        }
    }

    /// Stops all brokers, the leader last, and registers the two that had all records again.
    private void crashAll() {
        create();
        fence(3, 2, 1);
        cluster.restartFenced(1, -1);
        cluster.restartFenced(2, -1);
    }

    private int leader() {
        return cluster.partition("t", 0).leader();
    }

    private LogEndTag.Entry entry(long endOffset, boolean hasLostRecords) {
        var end = new LogEnd(endOffset, 0, List.of(new LogEnd.Epoch(0, 0)), hasLostRecords);
        return new LogEndTag.Entry(
                new PartitionId(topicId, 0), cluster.partition("t", 0).leaderEpoch(), end);
    }

    private void report(int broker, long endOffset) {
        heartbeat(broker, entry(endOffset, false));
    }

    private void heartbeat(int broker, LogEndTag.Entry... entries) {
        var field =
                PrivateTag.LOG_ENDS.field(
                        LogEndTag.write(new LogEndTag.Report(7, List.of(entries))));
        var response =
                cluster.heartbeat(broker, request -> request.unknownTaggedFields(List.of(field)));

        var receipt =
                LogEndTag.readReceipt(
                        requireNonNull(PrivateTag.LOG_ENDS.find(response.unknownTaggedFields())));
        assertThat(receipt.number()).isEqualTo(7);
        assertThat(receipt.brokerEpoch()).isEqualTo(cluster.broker(broker).epoch());
    }

    private void failOver() {
        cluster.loseLeadership(2);
        cluster.lead(3);
    }

    @Test
    void electsTheLongestLogAsSoonAsAllCompleteReplicasHaveReported() {
        crashAll();
        report(1, 5);
        heartbeat(1);
        heartbeat(2);
        assertThat(leader()).isEqualTo(NO_LEADER);

        report(2, 9);

        assertThat(leader()).isEqualTo(2);
    }

    @Test
    void newControllerWaitsForNewReportsFromAllReplicas() {
        crashAll();
        report(1, 5);
        failOver();

        report(2, 9);
        report(3, 2);
        assertThat(leader()).isEqualTo(NO_LEADER);
        report(1, 5);
        assertThat(leader()).isEqualTo(2);
    }

    @Test
    void newControllerDoesNotKnowWhichReplicasWereComplete() {
        crashAll();
        failOver();

        report(1, 5);
        report(2, 9);

        assertThat(leader()).isEqualTo(NO_LEADER);
    }

    @Test
    void newControllerFindsOutAgainWhichBrokersDoNotReport() {
        crashAll();
        fence(2, 3);
        failOver();
        report(1, 5);
        cluster.advance(2_000);
        assertThat(leader()).isEqualTo(NO_LEADER);

        fence(2, 3);
        cluster.advance(1_000);

        assertThat(leader()).isEqualTo(1);
    }

    @Test
    void ignoresReportAboutAnEarlierLeaderEpoch() {
        crashAll();
        report(1, 5);
        LogEndTag.Entry current = entry(9, false);

        heartbeat(
                2,
                new LogEndTag.Entry(current.partition(), current.leaderEpoch() - 1, current.end()));

        assertThat(leader()).isEqualTo(NO_LEADER);
    }

    @Test
    void ignoresReportFromBeforeARestart() {
        crashAll();
        report(2, 9);
        cluster.restartFenced(2, -1);
        report(3, 2);
        report(1, 5);
        heartbeat(2);
        assertThat(leader()).isEqualTo(NO_LEADER);

        report(2, 4);

        assertThat(leader()).isEqualTo(1);
    }

    @Test
    void waitsForTheBrokerWhoseRegistrationEmptiesTheElr() {
        create();
        fence(3, 2, 1);
        cluster.restartFenced(1, -1);
        report(1, 5);
        report(3, 2);

        cluster.restartFenced(2, -1);

        assertThat(leader()).isEqualTo(NO_LEADER);
    }

    @Test
    void electsLastLeaderAtOnceIfItIsAKafkaBroker() {
        crashAll();

        cluster.heartbeat(1, _ -> {});

        assertThat(leader()).isEqualTo(1);
    }

    @Test
    void waitsForABrokerThatHasBegunToReport() {
        crashAll();
        fence(2);
        heartbeat(2);

        report(1, 5);
        report(3, 2);

        assertThat(leader()).isEqualTo(NO_LEADER);
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "true, -1"})
    void waitsForAReplacedDirectoryOnlyIfTheOtherCompleteLogIsDamaged(
            boolean isDamaged, int expected) {
        crashAll();
        cluster.restart(2, -1, new Uuid(77, 77));

        report(3, 2);
        heartbeat(1, entry(5, isDamaged));

        assertThat(leader()).isEqualTo(expected);
    }

    @Test
    void uncleanElectionWaitsOnlyForLiveBrokers() {
        create();
        configure("unclean.leader.election.enable", "true");
        fence(3, 2, 1);
        cluster.restartFenced(1, -1);
        cluster.restartFenced(2, -1);

        report(3, 2);

        assertThat(leader()).isEqualTo(3);
    }

    @Test
    void everyUncleanElectionWaitsFiveSecondsForSilentBrokers() {
        create();
        configure("min.insync.replicas", "1");
        configure("unclean.leader.election.enable", "true");
        for (int outage = 0; outage < 2; outage++) {
            List.of(1, 2, 3).forEach(this::heartbeat);
            cluster.expandIsr(topicId, 0, cluster.partition("t", 0), List.of(leader()));
            fence(leader());

            cluster.advance(4_900);
            assertThat(leader()).isEqualTo(NO_LEADER);
            cluster.advance(100);
            assertThat(leader()).isNotEqualTo(NO_LEADER);
        }
    }

    @Test
    void withoutElrTheLastIsrMemberIsComparedAfterAnUncleanRestart() {
        cluster = TestCluster.at(MetadataVersion.V3_9_IV0);
        create();
        fence(3, 2, 1);
        cluster.restartFenced(1, -1);
        report(1, 5);
        assertThat(leader()).isEqualTo(NO_LEADER);

        report(2, 9);

        assertThat(leader()).isEqualTo(2);
    }

    @Test
    void onlyActiveBrokerMayShutDownAtOnceWhileItsElectionWaits() {
        cluster = TestCluster.at(MetadataVersion.V3_9_IV0);
        create();
        fence(3, 2, 1);
        cluster.restartFenced(1, -1);
        report(1, 5);

        assertThat(cluster.heartbeat(1, request -> request.wantShutDown(true)).shouldShutDown())
                .isTrue();
    }

    @Test
    void withoutElrTheDoubtEndsWithTheNextElection() {
        cluster = TestCluster.at(MetadataVersion.V3_9_IV0);
        create();
        fence(3, 2, 1);
        cluster.restart(1, -1);
        fence(1);

        heartbeat(1);

        assertThat(leader()).isEqualTo(1);
    }
}
