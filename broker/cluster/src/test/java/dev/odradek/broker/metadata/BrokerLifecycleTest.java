package dev.odradek.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.metadata.Feature;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.raft.driver.CommittedBatch;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import dev.odradek.wire.message.BrokerHeartbeatResponse;
import dev.odradek.wire.message.BrokerRegistrationRequest;
import dev.odradek.wire.message.BrokerRegistrationResponse;
import dev.odradek.wire.metadata.BrokerRegistrationChangeRecord;
import dev.odradek.wire.metadata.FeatureLevelRecord;
import dev.odradek.wire.metadata.RegisterBrokerRecord;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.logging.Level;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BrokerLifecycleTest {
    private static final long HEARTBEAT_MS = 2_000;

    private final SimTasks tasks = new SimTasks(new SimClock(), new Random(1));
    private final TaskQueue queue = tasks.queue("broker-lifecycle", 100);
    private final ArrayDeque<Consumer<BrokerRegistrationResponse>> registrations =
            new ArrayDeque<>();
    private final List<BrokerRegistrationRequest> registrationRequests = new ArrayList<>();
    private final List<Uuid> onlineDirectories = new ArrayList<>();
    private final List<BrokerHeartbeatRequest> heartbeatRequests = new ArrayList<>();
    private final ArrayDeque<Consumer<BrokerHeartbeatResponse>> heartbeatCallbacks =
            new ArrayDeque<>();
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
                                Consumer<BrokerRegistrationResponse> callback) {
                            registrationRequests.add(request);
                            registrations.add(callback);
                        }

                        @Override
                        public void heartbeat(
                                BrokerHeartbeatRequest request,
                                Consumer<BrokerHeartbeatResponse> callback) {
                            heartbeatRequests.add(request);
                            heartbeatCallbacks.add(callback);
                        }
                    },
                    () -> request().logDirs(new ArrayList<>(onlineDirectories)),
                    metadata);

    private void respondToRegistration(ErrorCode error, long epoch) {
        registrations
                .remove()
                .accept(
                        new BrokerRegistrationResponse()
                                .errorCode(error.code())
                                .brokerEpoch(epoch));
        tasks.runDue();
    }

    private void respondToHeartbeat(ErrorCode error, boolean fenced, boolean shouldShutDown) {
        heartbeatCallbacks
                .remove()
                .accept(
                        new BrokerHeartbeatResponse()
                                .errorCode(error.code())
                                .isCaughtUp(true)
                                .isFenced(fenced)
                                .shouldShutDown(shouldShutDown));
        tasks.runDue();
    }

    private void run() {
        var _ = lifecycle.register();
        tasks.runDue();
        respondToRegistration(ErrorCode.NONE, 40);
        respondToHeartbeat(ErrorCode.NONE, true, false);
        var _ = lifecycle.becomeReady();
        tasks.runDue();
        respondToHeartbeat(ErrorCode.NONE, false, false);
    }

    @Test
    void requestsUnfencingOnlyWhenReady() {
        var epoch = lifecycle.register();
        tasks.runDue();
        respondToRegistration(ErrorCode.NONE, 40);
        assertThat(epoch).isCompletedWithValue(40L);
        assertThat(lifecycle.brokerEpoch()).isEqualTo(40);
        assertThat(heartbeatRequests.getLast().wantFence()).isTrue();
        respondToHeartbeat(ErrorCode.NONE, true, false);

        var running = lifecycle.becomeReady();
        tasks.runDue();
        assertThat(heartbeatRequests.getLast().wantFence()).isFalse();
        assertThat(heartbeatRequests.getLast().brokerEpoch()).isEqualTo(40);
        respondToHeartbeat(ErrorCode.NONE, true, false);
        assertThat(running).isNotCompleted();

        // The broker retries without waiting for the next heartbeat interval.
        tasks.runForMs(50);
        respondToHeartbeat(ErrorCode.NONE, false, false);
        assertThat(running).isCompleted();
    }

    /// Records the first byte of each response field.
    private record RecordingExtension(List<Byte> received) implements HeartbeatExtension {
        @Override
        public byte @Nullable [] requestField() {
            return null;
        }

        @Override
        public void onResponse(byte @Nullable [] response) {
            if (response != null) {
                received.add(new MessageReader(Unpooled.wrappedBuffer(response)).readByte());
            }
        }
    }

    private static BrokerHeartbeatResponse responseWithLoad(byte... field) {
        return new BrokerHeartbeatResponse()
                .unknownTaggedFields(List.of(PrivateTag.LOAD.field(field)));
    }

    @Test
    void sendsExtensionFieldsInTagOrderDespiteFailingExtension() {
        run();
        HeartbeatExtension failing =
                () -> {
                    throw new IllegalStateException("planted");
                };
        lifecycle.extendHeartbeats(PrivateTag.DIRECTORY_MOVES, () -> new byte[] {2});
        lifecycle.extendHeartbeats(PrivateTag.SLOWNESS, failing);
        lifecycle.extendHeartbeats(PrivateTag.SILENT_PARTNERS, () -> null);
        lifecycle.extendHeartbeats(PrivateTag.LOAD, () -> new byte[] {1});

        lifecycle.heartbeatNow();
        tasks.runDue();

        assertThat(heartbeatRequests.getLast().unknownTaggedFields())
                .containsExactly(
                        PrivateTag.LOAD.field(new byte[] {1}),
                        PrivateTag.DIRECTORY_MOVES.field(new byte[] {2}));
    }

    @Test
    void skipsOvertakenAndMalformedResponseFields() {
        run();
        var extension = new RecordingExtension(new ArrayList<>());
        lifecycle.extendHeartbeats(PrivateTag.LOAD, extension);
        for (int i = 0; i < 3; i++) {
            lifecycle.heartbeatNow();
        }
        tasks.runDue();

        var overtaken = heartbeatCallbacks.remove();
        heartbeatCallbacks.remove().accept(responseWithLoad((byte) 2));
        overtaken.accept(responseWithLoad((byte) 1));
        heartbeatCallbacks.remove().accept(responseWithLoad());
        tasks.runForMs(HEARTBEAT_MS);

        assertThat(extension.received()).containsExactly((byte) 2);
        assertThat(heartbeatCallbacks).as("the next regular heartbeat").hasSize(1);
    }

    @Test
    void sendsOneHeartbeatPerInterval() {
        run();
        int before = heartbeatRequests.size();
        tasks.runForMs(HEARTBEAT_MS - 1);
        assertThat(heartbeatRequests).hasSize(before);

        tasks.runForMs(1);
        assertThat(heartbeatRequests).hasSize(before + 1);
        respondToHeartbeat(ErrorCode.NOT_CONTROLLER, false, false);
        tasks.runForMs(HEARTBEAT_MS);
        assertThat(heartbeatRequests).hasSize(before + 2);
    }

    @Test
    void sendsHeartbeatImmediatelyWhenAnotherBrokerStartsControlledShutdown() {
        metadata.subscribe(lifecycle);
        run();
        commit(0, feature(MetadataVersion.FEATURE_NAME, 30), broker(2), broker(3));
        int before = heartbeatRequests.size();

        commit(3, controlledShutdown(2));
        assertThat(heartbeatRequests).hasSize(before + 1);
        assertThat(heartbeatRequests.getLast().currentMetadataOffset()).isEqualTo(3);
        respondToHeartbeat(ErrorCode.NONE, false, false);

        commit(4, feature("group.version", 1));
        assertThat(heartbeatRequests).hasSize(before + 1);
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
        respondToHeartbeat(ErrorCode.NONE, false, false);
        respondToHeartbeat(ErrorCode.NONE, false, false);
        tasks.runForMs(100);

        assertThat(heartbeatRequests.getLast().offlineLogDirs().contains(directory))
                .isEqualTo(offline);
        assertThat(heartbeatRequests.getLast().cordonedLogDirs())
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
        respondToRegistration(ErrorCode.REQUEST_TIMED_OUT, -1);
        nextHeartbeat();
        respondToRegistration(ErrorCode.NONE, 40);
        nextHeartbeat();

        assertThat(registrations).isEmpty();
        assertThat(lifecycle.brokerEpoch()).isEqualTo(40);
    }

    @Test
    void staysFencedUntilListenersThatChangedDuringStartupAreRegistered() {
        var _ = lifecycle.register();
        tasks.runDue();
        respondToRegistration(ErrorCode.NONE, 40);
        respondToHeartbeat(ErrorCode.NONE, true, false);
        lifecycle.listenersChanged();
        var _ = lifecycle.becomeReady();
        tasks.runDue();

        respondToRegistration(ErrorCode.REQUEST_TIMED_OUT, -1);
        respondToHeartbeat(ErrorCode.NONE, true, false);
        assertThat(heartbeatRequests).allMatch(BrokerHeartbeatRequest::wantFence);

        respondToRegistration(ErrorCode.NONE, 41);
        assertThat(heartbeatRequests.getLast().wantFence()).isFalse();
        assertThat(heartbeatRequests.getLast().brokerEpoch()).isEqualTo(41);
    }

    @Test
    void failedDirectoryStaysRegisteredUntilTheControllerAcknowledgesTheFailure() {
        var healthy = new Uuid(5, 5);
        var failed = new Uuid(6, 6);
        onlineDirectories.addAll(List.of(healthy, failed));
        metadata.subscribe(lifecycle);
        commit(0, feature(MetadataVersion.FEATURE_NAME, 30), broker(2));
        run();

        onlineDirectories.remove(failed);
        lifecycle.listenersChanged();
        lifecycle.directoryOffline(failed, HEARTBEAT_MS, () -> {});
        tasks.runDue();
        assertThat(registrationRequests.getLast().logDirs()).containsExactly(healthy, failed);

        respondToRegistration(ErrorCode.NONE, 40);
        respondToHeartbeat(ErrorCode.NONE, false, false);
        lifecycle.listenersChanged();
        tasks.runDue();
        assertThat(registrationRequests.getLast().logDirs()).containsExactly(healthy);
    }

    @Test
    void reportsCordonedDirectoriesAgainAfterRegisteringChangedListeners() {
        var directory = new Uuid(5, 5);
        metadata.subscribe(lifecycle);
        commit(0, feature(MetadataVersion.FEATURE_NAME, 30), broker(2));
        run();
        lifecycle.directoriesCordoned(List.of(directory));
        lifecycle.listenersChanged();
        tasks.runDue();
        heartbeatRequests.clear();

        respondToRegistration(ErrorCode.NONE, 40);

        assertThat(heartbeatRequests.getLast().cordonedLogDirs()).containsExactly(directory);
    }

    @Test
    void registersChangedListenersOnceTheControllerCanAmendARegistration() {
        metadata.subscribe(lifecycle);
        commit(0, feature(MetadataVersion.FEATURE_NAME, 14));
        run();
        lifecycle.listenersChanged();
        nextHeartbeat();
        assertThat(registrations).isEmpty();

        commit(1, feature(MetadataVersion.FEATURE_NAME, 17));
        nextHeartbeat();
        respondToRegistration(ErrorCode.REQUEST_TIMED_OUT, -1);
        nextHeartbeat();
        respondToRegistration(ErrorCode.NONE, 40);
        nextHeartbeat();

        assertThat(registrations).isEmpty();
    }

    @Test
    void logsARejectedHeartbeatOnce() {
        run();
        try (var log = new CapturedLog(BrokerLifecycle.class.getName(), Level.WARNING)) {
            for (int i = 0; i < 3; i++) {
                tasks.runForMs(HEARTBEAT_MS);
                respondToHeartbeat(ErrorCode.UNSUPPORTED_VERSION, false, false);
            }

            assertThat(log.lines()).singleElement().asString().contains("UNSUPPORTED_VERSION");
        }
    }

    private void nextHeartbeat() {
        tasks.runForMs(HEARTBEAT_MS);
        respondToHeartbeat(ErrorCode.NONE, false, false);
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

    private static VersionedRecord controlledShutdown(int id) {
        return VersionedRecord.of(
                new BrokerRegistrationChangeRecord()
                        .brokerId(id)
                        .brokerEpoch(id)
                        .inControlledShutdown((byte) 1),
                1);
    }

    @Test
    void retriesRegistrationUnlessErrorIsFatal() {
        var epoch = lifecycle.register();
        tasks.runDue();
        respondToRegistration(ErrorCode.DUPLICATE_BROKER_REGISTRATION, -1);
        assertThat(registrations).isEmpty();
        tasks.runForMs(100);
        respondToRegistration(ErrorCode.NOT_CONTROLLER, -1);
        tasks.runForMs(100);
        respondToRegistration(ErrorCode.INCONSISTENT_CLUSTER_ID, -1);

        assertThat(epoch)
                .failsWithin(java.time.Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(RegistrationRejectedException.class);
        tasks.runForMs(10_000);
        assertThat(registrations).isEmpty();
    }

    @Test
    void reportsUnsupportedFeatureAndRemedy() {
        var epoch = lifecycle.register();
        tasks.runDue();
        respondToRegistration(ErrorCode.UNSUPPORTED_VERSION, -1);
        assertThat(epoch).isNotDone();
        commit(0, feature(MetadataVersion.FEATURE_NAME, 30), feature("group.version", 2));

        assertThat(epoch)
                .failsWithin(java.time.Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining(
                        "does not support all finalized feature levels: group.version=2 (this"
                                + " release supports up to 1); downgrade them with"
                                + " kafka-features.sh");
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
    void retriesRegistrationWithExponentialBackoff() {
        var _ = lifecycle.register();
        tasks.runDue();
        for (long waitMs : List.of(5L, 10L, 20L, 40L, 80L, 100L, 100L)) {
            respondToRegistration(ErrorCode.NOT_CONTROLLER, -1);

            tasks.runForMs(waitMs - 1);
            assertThat(registrations).isEmpty();
            tasks.runForMs(1);
            assertThat(registrations).hasSize(1);
        }
    }

    @Test
    void registersAgainAfterStaleBrokerEpoch() {
        run();
        tasks.runForMs(HEARTBEAT_MS);
        respondToHeartbeat(ErrorCode.STALE_BROKER_EPOCH, false, false);
        respondToRegistration(ErrorCode.NONE, 77);

        assertThat(lifecycle.brokerEpoch()).isEqualTo(77);
        assertThat(heartbeatRequests.getLast().brokerEpoch()).isEqualTo(77);
        assertThat(heartbeatRequests.getLast().wantFence()).isFalse();
    }

    @Test
    void shutsDownWhenControllerApproves() {
        run();
        var shutdown = lifecycle.shutDown();
        tasks.runDue();
        assertThat(heartbeatRequests.getLast().wantShutDown()).isTrue();
        respondToHeartbeat(ErrorCode.NONE, false, false);
        assertThat(shutdown).isNotCompleted();
        tasks.runForMs(50);
        respondToHeartbeat(ErrorCode.NONE, true, true);
        assertThat(shutdown).isCompleted();

        int before = heartbeatRequests.size();
        tasks.runForMs(60_000);
        assertThat(heartbeatRequests).hasSize(before);
    }

    @Test
    void shutsDownWhenControllerIsUnavailable() {
        run();
        var shutdown = lifecycle.shutDown();
        tasks.runDue();
        respondToHeartbeat(ErrorCode.REQUEST_TIMED_OUT, false, false);
        assertThat(shutdown).isCompleted();
    }

    @Test
    void shutsDownImmediatelyIfNeverUnfenced() {
        var _ = lifecycle.register();
        tasks.runDue();
        var shutdown = lifecycle.shutDown();
        tasks.runDue();
        assertThat(shutdown).isCompleted();

        respondToRegistration(ErrorCode.NONE, 40);
        assertThat(heartbeatRequests).isEmpty();
    }

    @Test
    void ignoresDirectoryFailureAfterTheNodeHasStopped() {
        var stopped = new AtomicBoolean();
        queue.close();

        lifecycle.directoryOffline(new Uuid(5, 5), 100, () -> stopped.set(true));
        tasks.runForMs(200);

        assertThat(stopped).isFalse();
    }

    @Test
    void lateResponseDoesNotStartSecondHeartbeatTimer() {
        var _ = lifecycle.register();
        tasks.runDue();
        respondToRegistration(ErrorCode.NONE, 40);
        var _ = lifecycle.becomeReady();
        tasks.runDue();
        assertThat(heartbeatCallbacks).hasSize(2);
        respondToHeartbeat(ErrorCode.NONE, true, false);
        respondToHeartbeat(ErrorCode.NONE, false, false);
        int before = heartbeatRequests.size();

        tasks.runForMs(HEARTBEAT_MS);
        assertThat(heartbeatRequests).hasSize(before + 1);
    }
}
