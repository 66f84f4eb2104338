package dev.odradek.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.fixture.CaughtLog;
import dev.odradek.metadata.Feature;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.raft.driver.CommittedBatch;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import dev.odradek.wire.message.BrokerHeartbeatResponse;
import dev.odradek.wire.message.BrokerRegistrationRequest;
import dev.odradek.wire.message.BrokerRegistrationResponse;
import dev.odradek.wire.metadata.BrokerRegistrationChangeRecord;
import dev.odradek.wire.metadata.FeatureLevelRecord;
import dev.odradek.wire.metadata.RegisterBrokerRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BrokerLifecycleTest {
    private static final long HEARTBEAT_MS = 2_000;

    private final SimTasks tasks = new SimTasks(new SimClock(), new Random(1));
    private final TaskQueue queue = tasks.queue("broker-lifecycle", 100);
    private final ArrayDeque<Consumer<BrokerRegistrationResponse>> registrations =
            new ArrayDeque<>();
    private final List<BrokerHeartbeatRequest> beats = new ArrayList<>();
    private final ArrayDeque<Consumer<BrokerHeartbeatResponse>> heartbeats = new ArrayDeque<>();
    private final MetadataPublisher metadata =
            new MetadataPublisher(tasks.queue("metadata", 10), new MetadataCache(), () -> 2);
    private final BrokerLifecycle lifecycle =
            new BrokerLifecycle(
                    1,
                    HEARTBEAT_MS,
                    queue,
                    new BrokerLifecycle.Controller() {
                        @Override
                        public void register(
                                BrokerRegistrationRequest request,
                                Consumer<BrokerRegistrationResponse> answer) {
                            registrations.add(answer);
                        }

                        @Override
                        public void heartbeat(
                                BrokerHeartbeatRequest request,
                                Consumer<BrokerHeartbeatResponse> answer) {
                            beats.add(request);
                            heartbeats.add(answer);
                        }
                    },
                    BrokerLifecycleTest::request,
                    metadata);

    private void registered(ErrorCode error, long epoch) {
        registrations
                .remove()
                .accept(
                        new BrokerRegistrationResponse()
                                .errorCode(error.code())
                                .brokerEpoch(epoch));
        tasks.runDue();
    }

    private void heard(ErrorCode error, boolean fenced, boolean mayStop) {
        heartbeats
                .remove()
                .accept(
                        new BrokerHeartbeatResponse()
                                .errorCode(error.code())
                                .isCaughtUp(true)
                                .isFenced(fenced)
                                .shouldShutDown(mayStop));
        tasks.runDue();
    }

    private void run() {
        var _ = lifecycle.register();
        tasks.runDue();
        registered(ErrorCode.NONE, 40);
        heard(ErrorCode.NONE, true, false);
        var _ = lifecycle.becomeReady();
        tasks.runDue();
        heard(ErrorCode.NONE, false, false);
    }

    @Test
    void itRegistersAndAsksToBeUnfencedOnlyWhenItIsReady() {
        var epoch = lifecycle.register();
        tasks.runDue();
        registered(ErrorCode.NONE, 40);
        assertThat(epoch).isCompletedWithValue(40L);
        assertThat(lifecycle.brokerEpoch()).isEqualTo(40);
        assertThat(beats.getLast().wantFence()).isTrue();
        heard(ErrorCode.NONE, true, false);

        var running = lifecycle.becomeReady();
        tasks.runDue();
        assertThat(beats.getLast().wantFence()).isFalse();
        assertThat(beats.getLast().brokerEpoch()).isEqualTo(40);
        heard(ErrorCode.NONE, true, false);
        assertThat(running).isNotCompleted();

        // The broker retries without waiting for the next heartbeat interval.
        tasks.runForMs(50);
        heard(ErrorCode.NONE, false, false);
        assertThat(running).isCompleted();
    }

    @Test
    void aBrokerThatRunsBeatsOnceInAnInterval() {
        run();
        int before = beats.size();
        tasks.runForMs(HEARTBEAT_MS - 1);
        assertThat(beats).hasSize(before);

        tasks.runForMs(1);
        assertThat(beats).hasSize(before + 1);
        heard(ErrorCode.NOT_CONTROLLER, false, false);
        tasks.runForMs(HEARTBEAT_MS);
        assertThat(beats).hasSize(before + 2);
    }

    @Test
    void itSaysAtOnceThatItHasHeardOfABrokerThatLeaves() {
        metadata.subscribe(lifecycle);
        run();
        commit(0, feature(MetadataVersion.FEATURE_NAME, 30), broker(2), broker(3));
        int before = beats.size();

        commit(3, leaving(2));
        assertThat(beats).hasSize(before + 1);
        assertThat(beats.getLast().currentMetadataOffset()).isEqualTo(3);
        heard(ErrorCode.NONE, false, false);

        commit(4, feature("group.version", 1));
        assertThat(beats).hasSize(before + 1);
    }

    @ParameterizedTest
    @CsvSource({
        "V3_6_IV2, false, false",
        "V3_7_IV2, true, false",
        "V4_2_IV1, true, false",
        "V4_3_IV0, true, true"
    })
    void reportsDirectoriesOnlyAtLevelsThatHaveThem(
            MetadataVersion level, boolean offline, boolean cordoned) {
        metadata.subscribe(lifecycle);
        commit(0, feature(MetadataVersion.FEATURE_NAME, level.level()), broker(2));
        run();
        var directory = new Uuid(5, 5);
        var stopped = new AtomicBoolean();

        lifecycle.directoriesCordoned(List.of(directory));
        lifecycle.directoryOffline(directory, 100, () -> stopped.set(true));
        tasks.runDue();
        heard(ErrorCode.NONE, false, false);
        heard(ErrorCode.NONE, false, false);
        tasks.runForMs(100);

        assertThat(beats.getLast().offlineLogDirs().contains(directory)).isEqualTo(offline);
        assertThat(beats.getLast().cordonedLogDirs())
                .isEqualTo(cordoned ? List.of(directory) : null);
        // A broker that cannot report the failure must stop, or it would keep its leaderships.
        assertThat(stopped.get()).isEqualTo(!offline);
    }

    @Test
    void registersItsDirectoriesAfterAnUpgradeOfTheMetadataVersion() {
        metadata.subscribe(lifecycle);
        var own = new RegisterBrokerRecord().brokerId(1).brokerEpoch(40);
        commit(0, feature(MetadataVersion.FEATURE_NAME, 14), VersionedRecord.of(own, 2));
        run();
        nextHeartbeat();
        assertThat(registrations).isEmpty();

        commit(2, feature(MetadataVersion.FEATURE_NAME, 17));
        nextHeartbeat();
        registered(ErrorCode.REQUEST_TIMED_OUT, -1);
        nextHeartbeat();
        registered(ErrorCode.NONE, 40);
        nextHeartbeat();

        assertThat(registrations).isEmpty();
        assertThat(lifecycle.brokerEpoch()).isEqualTo(40);
    }

    @Test
    void logsARejectedHeartbeatOnce() {
        run();
        try (var log = new CaughtLog(BrokerLifecycle.class.getName(), Level.WARNING)) {
            for (int i = 0; i < 3; i++) {
                tasks.runForMs(HEARTBEAT_MS);
                heard(ErrorCode.UNSUPPORTED_VERSION, false, false);
            }

            assertThat(log.lines()).singleElement().asString().contains("UNSUPPORTED_VERSION");
        }
    }

    private void nextHeartbeat() {
        tasks.runForMs(HEARTBEAT_MS);
        heard(ErrorCode.NONE, false, false);
    }

    private void commit(long offset, VersionedRecord... records) {
        metadata.onCommitted(
                new CommittedBatch(
                        offset, offset + records.length - 1, 1, 0, List.of(records), 100));
        tasks.runDue();
    }

    private static VersionedRecord broker(int id) {
        return VersionedRecord.of(
                new RegisterBrokerRecord().brokerId(id).brokerEpoch(id).fenced(false), 3);
    }

    private static VersionedRecord leaving(int id) {
        return VersionedRecord.of(
                new BrokerRegistrationChangeRecord()
                        .brokerId(id)
                        .brokerEpoch(id)
                        .inControlledShutdown((byte) 1),
                1);
    }

    @Test
    void aRegistrationIsTriedAgainUnlessItCanNeverSucceed() {
        var epoch = lifecycle.register();
        tasks.runDue();
        registered(ErrorCode.DUPLICATE_BROKER_REGISTRATION, -1);
        assertThat(registrations).isEmpty();
        tasks.runForMs(100);
        registered(ErrorCode.NOT_CONTROLLER, -1);
        tasks.runForMs(100);
        registered(ErrorCode.INCONSISTENT_CLUSTER_ID, -1);

        assertThat(epoch)
                .failsWithin(java.time.Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(RegistrationRejectedException.class);
        tasks.runForMs(10_000);
        assertThat(registrations).isEmpty();
    }

    @Test
    void aBrokerThatLacksAFeatureIsToldWhichAndWhatToDo() {
        var epoch = lifecycle.register();
        tasks.runDue();
        registered(ErrorCode.UNSUPPORTED_VERSION, -1);
        assertThat(epoch).isNotDone();
        commit(0, feature(MetadataVersion.FEATURE_NAME, 30), feature("group.version", 2));

        assertThat(epoch)
                .failsWithin(java.time.Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining(
                        "does not support all finalized feature levels: group.version=2 (this" + " release supports up to 1); downgrade them with" + " kafka-features.sh");
        tasks.runForMs(10_000);
        assertThat(registrations).isEmpty();
    }

    private static VersionedRecord feature(String name, int level) {
        return VersionedRecord.of(
                new FeatureLevelRecord().name(name).featureLevel((short) level), 0);
    }

    private static BrokerRegistrationRequest request() {
        var request = new BrokerRegistrationRequest().brokerId(1);
        Feature.supported(false)
                .forEach((name, range) ->
                        request.features()
                                .add(
                                        new BrokerRegistrationRequest.Feature()
                                                .name(name)
                                                .minSupportedVersion(range.min())
                                                .maxSupportedVersion(range.max())));
        return request;
    }

    @Test
    void theFirstTriesFollowAtOnceAndLaterOnesTakeTheirTime() {
        var _ = lifecycle.register();
        tasks.runDue();
        for (long waitMs : List.of(5L, 10L, 20L, 40L, 80L, 100L, 100L)) {
            registered(ErrorCode.NOT_CONTROLLER, -1);

            tasks.runForMs(waitMs - 1);
            assertThat(registrations).isEmpty();
            tasks.runForMs(1);
            assertThat(registrations).hasSize(1);
        }
    }

    @Test
    void aForgottenBrokerRegistersAgainAndGoesOnWithItsNewEpoch() {
        run();
        tasks.runForMs(HEARTBEAT_MS);
        heard(ErrorCode.STALE_BROKER_EPOCH, false, false);
        registered(ErrorCode.NONE, 77);

        assertThat(lifecycle.brokerEpoch()).isEqualTo(77);
        assertThat(beats.getLast().brokerEpoch()).isEqualTo(77);
        assertThat(beats.getLast().wantFence()).isFalse();
    }

    @Test
    void itStopsWhenTheControllerLetsIt() {
        run();
        var down = lifecycle.shutDown();
        tasks.runDue();
        assertThat(beats.getLast().wantShutDown()).isTrue();
        heard(ErrorCode.NONE, false, false);
        assertThat(down).isNotCompleted();
        tasks.runForMs(50);
        heard(ErrorCode.NONE, true, true);
        assertThat(down).isCompleted();

        int before = beats.size();
        tasks.runForMs(60_000);
        assertThat(beats).hasSize(before);
    }

    @Test
    void itStopsWhenThereIsNoControllerToLetIt() {
        run();
        var down = lifecycle.shutDown();
        tasks.runDue();
        heard(ErrorCode.REQUEST_TIMED_OUT, false, false);
        assertThat(down).isCompleted();
    }

    @Test
    void aBrokerThatNeverRanStopsAtOnce() {
        var _ = lifecycle.register();
        tasks.runDue();
        var down = lifecycle.shutDown();
        tasks.runDue();
        assertThat(down).isCompleted();

        registered(ErrorCode.NONE, 40);
        assertThat(beats).isEmpty();
    }

    @Test
    void aLateAnswerDoesNotMakeASecondHeart() {
        var _ = lifecycle.register();
        tasks.runDue();
        registered(ErrorCode.NONE, 40);
        var _ = lifecycle.becomeReady();
        tasks.runDue();
        assertThat(heartbeats).hasSize(2);
        heard(ErrorCode.NONE, true, false);
        heard(ErrorCode.NONE, false, false);
        int before = beats.size();

        tasks.runForMs(HEARTBEAT_MS);
        assertThat(beats).hasSize(before + 1);
    }
}
