package dev.odradek.controller.balance.fence;

import static dev.odradek.controller.TestCluster.CONTROLLER;
import static dev.odradek.controller.TestCluster.assigned;
import static dev.odradek.controller.TestCluster.assignment;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.TestCluster;
import dev.odradek.controller.balance.TestBalancer;
import dev.odradek.controller.broker.SilenceTag;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.raft.driver.CommittedBatch;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.BrokerHeartbeatResponse;
import dev.odradek.wire.metadata.BrokerRegistrationChangeRecord;
import dev.odradek.wire.metadata.NoOpRecord;
import dev.odradek.wire.metadata.RegisterControllerRecord;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The test acts as the brokers. Every 500 ms, each running broker sends a heartbeat, in which the
/// reporter lists the overdue brokers.
class EarlyFenceControlTest {
    private static final int PREDECESSOR = CONTROLLER + 1;
    private static final long STEP_MS = 500;
    private static final long FROZEN_MS = 1_500;
    private static final long SESSION_MS = 9_000;

    private final TestBalancer balancer = TestBalancer.fresh();
    private final TestCluster cluster = balancer.cluster.balancer("mode", "heal");
    private final Set<Integer> running = new TreeSet<>(List.of(1, 2, 3, CONTROLLER, PREDECESSOR));
    private final Set<Integer> overdue = new TreeSet<>();
    private final Set<Integer> kafkaBrokers = new HashSet<>();
    private int reporter = 3;
    private boolean reportsEligible;

    @BeforeEach
    void startBrokers() {
        running.forEach(cluster::brokers);
        cluster.create(
                assigned("a", assignment(0, 1, 3, CONTROLLER), assignment(1, 2, 3, PREDECESSOR)));
        run(2_000);
    }

    @Test
    void fencesSilentBrokerThatPartnerReports() {
        freeze(1);

        assertThat(msUntilFenced(1)).isEqualTo(FROZEN_MS);
        assertThat(cluster.partition("a", 0).leader()).isEqualTo(3);
        assertThat(cluster.partition("a", 0).isr()).doesNotContain(1);
        assertThat(balancer.status().earlyFences().fences()).isOne();
    }

    @ParameterizedTest
    @CsvSource({"mode,off", "mode,advise", "frozen.ms,0"})
    void waitsForSessionTimeoutWhenDisabled(String name, String value) {
        cluster.balancer(name, value);
        freeze(1);

        assertKeepsSession(1);
    }

    @Test
    void metadataFetchesShowThatBrokerIsRunning() {
        freeze(1);

        for (int i = 0; i < 10; i++) {
            cluster.log.contacts().onFetch(1, 500, _ -> {}).accept("response");
            run(STEP_MS);
        }

        assertThat(cluster.broker(1).fenced()).isFalse();
        assertThat(balancer.status().earlyFences().longestSilenceMs()).isEqualTo(STEP_MS);
    }

    @Test
    void timeThatControllerHoldsFetchIsNoSilence() {
        var respond = cluster.log.contacts().onFetch(1, 500, _ -> {});
        freeze(1);
        run(3_000);
        respond.accept("response");

        assertThat(msUntilFenced(1)).isEqualTo(FROZEN_MS - 500);
    }

    @Test
    void silenceWithoutReportIsNotEnough() {
        running.remove(1);

        assertKeepsSession(1);
    }

    @Test
    void reportFromBeforeTheSilenceIsNotEnough() {
        overdue.add(1);
        run(5_000);
        overdue.clear();
        running.remove(1);

        assertKeepsSession(1);
    }

    @Test
    void ignoresReportFromControllersOwnProcess() {
        reporter = CONTROLLER;
        freeze(1);

        assertKeepsSession(1);
    }

    @ParameterizedTest
    @CsvSource({"here,there,false", "there,there,true", "there,here,true", "here,here,true"})
    void reporterOnControllersMachineCountsOnlyForBrokerOnThatMachine(
            String reporterHost, String brokerHost, boolean isFencedEarly) {
        var controller = new RegisterControllerRecord().controllerId(CONTROLLER);
        controller
                .endPoints()
                .add(
                        new RegisterControllerRecord.ControllerEndpoint()
                                .name("CONTROLLER")
                                .host("here"));
        cluster.loseLeadership(2);
        replay(VersionedRecord.of(controller, 0), 0);
        cluster.lead(3);
        advertise(reporter, reporterHost);
        advertise(1, brokerHost);
        run(2_000);

        freeze(1);

        assertThat(msUntilFenced(1) < SESSION_MS).isEqualTo(isFencedEarly);
    }

    @Test
    void countsSilenceFromEndOfOwnPause() {
        freeze(1);
        run(1_000);

        cluster.process.pause();
        cluster.advance(2_000);
        cluster.process.resume();

        assertThat(msUntilFenced(1)).isEqualTo(FROZEN_MS);
    }

    @Test
    void fencesNoOtherBrokerEarlyForThirtySeconds() {
        freeze(1);
        freeze(2);

        assertThat(msUntilFenced(1)).isEqualTo(FROZEN_MS);
        assertThat(msUntilFenced(2)).isGreaterThan(SESSION_MS - FROZEN_MS);

        run(FenceHistory.BRAKE_MS - SESSION_MS);
        freeze(PREDECESSOR);
        assertThat(msUntilFenced(PREDECESSOR)).isBetween(FROZEN_MS, FROZEN_MS + STEP_MS);
    }

    @Test
    void eachFalseAlarmDoublesAllowanceForAnHour() {
        for (long allowanceMs : List.of(FROZEN_MS, 2 * FROZEN_MS, 4 * FROZEN_MS)) {
            freeze(1);
            assertThat(msUntilFenced(1)).isEqualTo(allowanceMs);
            thaw(1);
        }
        assertThat(balancer.status().earlyFences().falseAlarms()).isEqualTo(3);

        cluster.advanceWith(FenceHistory.MEMORY_MS, 1, 2, 3);
        run(STEP_MS);
        freeze(1);
        assertThat(msUntilFenced(1)).isEqualTo(FROZEN_MS);
    }

    @Test
    void restartAfterEarlyFenceIsNoFalseAlarm() {
        freeze(1);
        msUntilFenced(1);

        cluster.restart(1, -1);

        assertThat(cluster.broker(1).fenced()).isFalse();
        assertThat(balancer.status().earlyFences().falseAlarms()).isZero();
    }

    @Test
    void secondProcessWaitsForSessionTimeout() {
        freeze(1);
        msUntilFenced(1);

        run(SESSION_MS - FROZEN_MS);
        assertThat(registerSecondProcess(1)).isEqualTo(ErrorCode.DUPLICATE_BROKER_REGISTRATION);
        run(STEP_MS);
        assertThat(registerSecondProcess(1)).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void kafkaBrokerKeepsSessionTimeout() {
        kafkaBrokers.add(1);
        run(STEP_MS);
        freeze(1);

        assertKeepsSession(1);
    }

    @Test
    void keepsBrokerThatSharesNoIsr() {
        cluster.brokers(4).create(assigned("single", assignment(0, 4)));
        running.add(4);
        run(STEP_MS);
        freeze(4);

        assertKeepsSession(4);
    }

    @ParameterizedTest
    @CsvSource({"false,true", "true,false"})
    void neverCausesUncleanElection(boolean isUncleanEnabled, boolean isFencedEarly) {
        cluster.create(assigned("b", assignment(0, 1, 2)));
        cluster.alterConfig(
                ConfigResource.Type.TOPIC,
                "b",
                "unclean.leader.election.enable",
                0,
                "" + isUncleanEnabled);
        cluster.restart(2, -1);
        assertThat(cluster.partition("b", 0).isr()).containsExactly(1);

        freeze(1);

        assertThat(msUntilFenced(1) < SESSION_MS).isEqualTo(isFencedEarly);
    }

    /// Broker 2 cannot be fenced early, so it stays in the ISR after it has died.
    @Test
    void keepsPausedBrokerWhoseOnlyInSyncPartnerIsSilent() {
        kafkaBrokers.add(2);
        cluster.create(assigned("b", assignment(0, 1, 2)));
        run(STEP_MS);
        running.remove(2);

        freeze(1);
        run(2 * FROZEN_MS);
        running.add(1);
        overdue.clear();
        msUntilFenced(2);

        assertThat(cluster.partition("b", 0).leader()).isEqualTo(1);
        assertThat(balancer.status().earlyFences().fences()).isZero();
    }

    @Test
    void malformedReportDoesNotFailHeartbeat() {
        var response = heartbeat(3, new byte[] {100, 1});

        assertThat(response.errorCode()).isZero();
        assertThat(response.isFenced()).isFalse();
    }

    @Test
    void confirmsThatItsOwnBrokerIsEligible() {
        var response = heartbeat(3, SilenceTag.write(List.of()));

        byte[] field = PrivateTag.SILENT_PARTNERS.find(response.unknownTaggedFields());
        assertThat(SilenceTag.read(Objects.requireNonNull(field)))
                .containsExactly(
                        new SilenceTag.Entry(CONTROLLER, cluster.broker(CONTROLLER).epoch(), true));
    }

    // --- Controller failover ---------------------------------------------------------------------

    @ParameterizedTest
    @CsvSource({"true,500", "false,7500"})
    void countsPredecessorsSilenceFromLastContact(boolean isEligible, long fencedMs) {
        cluster.loseLeadership(2);
        replay(VersionedRecord.of(new NoOpRecord(), 0), 0);
        cluster.advance(2_000);
        cluster.lead(3);
        reportsEligible = isEligible;
        freeze(PREDECESSOR);

        assertThat(msUntilFenced(PREDECESSOR)).isEqualTo(fencedMs);
    }

    @Test
    void countsSilenceOfOtherBrokersFromActivation() {
        cluster.loseLeadership(2);
        cluster.advance(5_000);
        cluster.lead(3);
        reportsEligible = true;
        freeze(1);

        assertThat(msUntilFenced(1)).isEqualTo(FROZEN_MS);
    }

    @Test
    void brakeAndSessionOfPredecessorsFenceSurviveFailover() {
        cluster.loseLeadership(2);
        replay(change(2, 1), 0);
        running.remove(2);
        cluster.lead(3);
        run(STEP_MS);
        assertThat(registerSecondProcess(2)).isEqualTo(ErrorCode.DUPLICATE_BROKER_REGISTRATION);

        freeze(1);

        assertKeepsSession(1);
    }

    @ParameterizedTest
    @CsvSource({"0,3000", "7200000,1500"})
    void falseAlarmSurvivesFailoverUnlessItIsOld(long ageMs, long allowanceMs) {
        cluster.loseLeadership(2);
        replay(change(1, 1), ageMs);
        replay(change(1, -1), ageMs);
        cluster.lead(3);
        run(STEP_MS);

        freeze(1);

        assertThat(msUntilFenced(1)).isEqualTo(allowanceMs);
    }

    @Test
    void snapshotMayHideEarlyFence() {
        var history = new FenceHistory();

        history.onSnapshot(1_000);

        assertThat(history.isBraking(1, 1_000 + FenceHistory.BRAKE_MS)).isTrue();
        assertThat(history.isBraking(1, 1_001 + FenceHistory.BRAKE_MS)).isFalse();
    }

    private void freeze(int id) {
        running.remove(id);
        overdue.add(id);
    }

    private void thaw(int id) {
        running.add(id);
        overdue.remove(id);
        run(STEP_MS);
        assertThat(cluster.broker(id).fenced()).isFalse();
        cluster.expandIsr(
                Objects.requireNonNull(cluster.image().topics().topic("a")).id(),
                0,
                cluster.partition("a", 0));
        run(STEP_MS);
    }

    private void run(long ms) {
        for (long elapsedMs = 0; elapsedMs < ms; elapsedMs += STEP_MS) {
            cluster.advance(STEP_MS);
            List<SilenceTag.Entry> report =
                    overdue.stream()
                            .map(id ->
                                    new SilenceTag.Entry(
                                            id, cluster.broker(id).epoch(), reportsEligible))
                            .toList();
            for (int id : running) {
                if (kafkaBrokers.contains(id)) {
                    cluster.heartbeat(id, _ -> {});
                } else {
                    heartbeat(id, SilenceTag.write(id == reporter ? report : List.of()));
                }
            }
        }
    }

    private BrokerHeartbeatResponse heartbeat(int id, byte[] field) {
        return cluster.heartbeat(
                id,
                request ->
                        request.unknownTaggedFields(
                                List.of(PrivateTag.SILENT_PARTNERS.field(field))));
    }

    private long msUntilFenced(int id) {
        long elapsedMs = 0;
        while (!cluster.broker(id).fenced()) {
            assertThat(elapsedMs).isLessThan(2 * SESSION_MS);
            run(STEP_MS);
            elapsedMs += STEP_MS;
        }
        return elapsedMs;
    }

    private void assertKeepsSession(int id) {
        assertThat(msUntilFenced(id)).isGreaterThan(SESSION_MS);
    }

    private ErrorCode registerSecondProcess(int id) {
        return ErrorCode.of(
                cluster.call(Apis.BROKER_REGISTRATION, cluster.registration(id, new Uuid(7, 7)))
                        .errorCode());
    }

    private void advertise(int id, String host) {
        var request = cluster.registration(id, cluster.broker(id).incarnationId());
        request.listeners().getFirst().host(host);
        cluster.call(Apis.BROKER_REGISTRATION, request);
    }

    private VersionedRecord change(int id, int fenced) {
        return VersionedRecord.of(
                new BrokerRegistrationChangeRecord()
                        .brokerId(id)
                        .brokerEpoch(cluster.broker(id).epoch())
                        .fenced((byte) fenced),
                0);
    }

    /// Commits a record that the predecessor wrote `ageMs` ago.
    private void replay(VersionedRecord record, long ageMs) {
        long offset = cluster.log.end++;
        cluster.controller.onCommitted(
                new CommittedBatch(
                        offset, offset, 2, cluster.clock.wallMs() - ageMs, List.of(record), 100));
        cluster.settle();
    }
}
