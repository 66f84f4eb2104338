package dev.odradek.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.metadata.MetadataVersion;
import dev.odradek.raft.driver.CommittedBatch;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.ControllerRegistrationRequest;
import dev.odradek.wire.message.ControllerRegistrationResponse;
import dev.odradek.wire.metadata.FeatureLevelRecord;
import dev.odradek.wire.metadata.RegisterControllerRecord;
import dev.odradek.wire.metadata.UnregisterControllerRecord;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class ControllerRegistrarTest {
    private static final int NODE_ID = 2;
    private static final Uuid INCARNATION = new Uuid(1, 2);
    private static final long MINUTE_MS = 60_000;

    private final SimTasks tasks = new SimTasks(new SimClock(), new Random(1));
    private final MetadataCache cache = new MetadataCache();
    private final MetadataPublisher publisher =
            new MetadataPublisher(tasks.queue("metadata", 100), cache, () -> 1);
    private final ArrayDeque<Consumer<ControllerRegistrationResponse>> pending = new ArrayDeque<>();
    private long nextOffset;

    @Test
    void sendsNothingWhileRegistered() {
        begin(MetadataVersion.V4_4_IV2);

        respond(ErrorCode.NONE);
        commit(registration(INCARNATION));

        assertThat(sendsRequest()).isFalse();
    }

    @Test
    void registersAgainEachTimeItIsUnregistered() {
        begin(MetadataVersion.V4_4_IV2);

        for (int i = 0; i < 3; i++) {
            respond(ErrorCode.NONE);
            commit(registration(INCARNATION));
            assertThat(sendsRequest()).isFalse();

            commit(unregistration());
        }

        assertThat(sendsRequest()).isTrue();
    }

    /// No image contains the registration in this case.
    @Test
    void registersAgainIfOneBatchRegistersAndUnregistersIt() {
        begin(MetadataVersion.V4_4_IV2);

        respond(ErrorCode.NONE);
        commit(registration(INCARNATION), unregistration());

        assertThat(sendsRequest()).isTrue();
    }

    @Test
    void registersAgainIfUnregisteredBeforeTheResponseArrives() {
        begin(MetadataVersion.V4_4_IV2);

        commit(registration(INCARNATION));
        commit(unregistration());
        respond(ErrorCode.NONE);

        assertThat(sendsRequest()).isTrue();
    }

    @Test
    void retriesAfterAnError() {
        begin(MetadataVersion.V4_4_IV2);

        respond(ErrorCode.NOT_CONTROLLER);

        assertThat(sendsRequest()).isTrue();
    }

    /// Two processes with the same node ID would otherwise replace each other's registration
    /// without end.
    @Test
    void doesNotReplaceALaterIncarnation() {
        begin(MetadataVersion.V4_4_IV2);
        respond(ErrorCode.NONE);
        commit(registration(INCARNATION));
        tasks.runForMs(MINUTE_MS);

        commit(registration(new Uuid(3, 4)));

        assertThat(sendsRequest()).isFalse();
    }

    @Test
    void waitsForAMetadataVersionThatSupportsRegistration() {
        begin(MetadataVersion.V3_6_IV2);
        assertThat(sendsRequest()).isFalse();

        commit(finalized(MetadataVersion.V3_7_IV0));

        assertThat(sendsRequest()).isTrue();
    }

    private void begin(MetadataVersion version) {
        new ControllerRegistrar(
                        NODE_ID,
                        INCARNATION,
                        tasks.queue("lifecycle", 100),
                        publisher,
                        cache::image,
                        ControllerRegistrationRequest::new,
                        (_, response) -> pending.add(response))
                .begin();
        commit(finalized(version));
    }

    /// Whether a request is waiting for its response within one minute.
    private boolean sendsRequest() {
        return tasks.runUntil(() -> !pending.isEmpty(), MINUTE_MS);
    }

    private void respond(ErrorCode error) {
        assertThat(pending).hasSize(1);
        pending.remove().accept(new ControllerRegistrationResponse().errorCode(error.code()));
        tasks.runDue();
    }

    private void commit(VersionedRecord... records) {
        long baseOffset = nextOffset;
        nextOffset += records.length;
        publisher.onCommitted(
                new CommittedBatch(baseOffset, nextOffset - 1, 1, 0, List.of(records), 100));
        tasks.runDue();
    }

    private static VersionedRecord finalized(MetadataVersion version) {
        return VersionedRecord.of(
                new FeatureLevelRecord().name("metadata.version").featureLevel(version.level()), 0);
    }

    private static VersionedRecord registration(Uuid incarnation) {
        return VersionedRecord.of(
                new RegisterControllerRecord().controllerId(NODE_ID).incarnationId(incarnation), 0);
    }

    private static VersionedRecord unregistration() {
        return VersionedRecord.of(new UnregisterControllerRecord().controllerId(NODE_ID), 0);
    }
}
