package dev.odradek.broker.replica.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.metadata.DirectoryId;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.AssignReplicasToDirsRequest;
import dev.odradek.wire.message.AssignReplicasToDirsResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class DirectoryAssignmentsTest {
    private static final Uuid TOPIC = new Uuid(1, 1);
    private static final Uuid NEW = new Uuid(2, 2);

    private final SimTasks tasks = new SimTasks(new SimClock(), new Random(1));
    private final List<Uuid> reported = new ArrayList<>();
    private final Queue<Consumer<AssignReplicasToDirsResponse>> callbacks = new ArrayDeque<>();
    private long epoch = 7;
    private final DirectoryAssignments assignments =
            new DirectoryAssignments(1, tasks.queue("lifecycle", 100), this::send, () -> epoch);

    private void send(
            AssignReplicasToDirsRequest request, Consumer<AssignReplicasToDirsResponse> callback) {
        request.directories().forEach(directory -> reported.add(directory.id()));
        callbacks.add(callback);
    }

    private void respond(ErrorCode error) {
        callbacks.remove().accept(new AssignReplicasToDirsResponse().errorCode(error.code()));
        tasks.runForMs(1_000);
    }

    /// This happens when the source directory of a replica move fills up during the move.
    @Test
    void runsCallbackOfSupersededAssignment() {
        List<String> done = new ArrayList<>();
        assignments.assign(TOPIC, 0, NEW, () -> done.add("move"));
        tasks.runDue();
        assignments.assign(TOPIC, 0, DirectoryId.LOST, () -> done.add("review"));
        tasks.runDue();

        respond(ErrorCode.NONE);
        assertThat(done).isEmpty();
        respond(ErrorCode.NOT_CONTROLLER);
        assertThat(done).isEmpty();
        respond(ErrorCode.NONE);

        assertThat(reported).containsExactly(NEW, DirectoryId.LOST, DirectoryId.LOST);
        assertThat(done).containsExactly("move", "review");
        assertThat(callbacks).isEmpty();
    }

    @Test
    void completesWithoutRequestAtOlderMetadataVersion() {
        List<String> done = new ArrayList<>();
        assignments.setSupported(false);
        assignments.assign(TOPIC, 0, NEW, () -> done.add("move"));
        assignments.restore(TOPIC, 1, NEW);
        tasks.runDue();

        assertThat(reported).isEmpty();
        assertThat(done).containsExactly("move");
        assertThat(assignments.pending()).isZero();
    }

    @Test
    void sendsNothingBeforeBrokerIsRegistered() {
        epoch = -1;
        assignments.assign(TOPIC, 0, NEW, () -> {});
        tasks.runForMs(1_000);
        assertThat(reported).isEmpty();

        epoch = 7;
        tasks.runForMs(1_000);
        assertThat(reported).containsExactly(NEW);
    }

    @Test
    void backoffStartsOverAfterASuccess() {
        for (int partition = 0; partition < 4; partition++) {
            assignments.assign(TOPIC, partition, NEW, () -> {});
            tasks.runDue();

            respond(ErrorCode.NOT_CONTROLLER);

            assertThat(callbacks).as("retried within a second").hasSize(1);
            respond(ErrorCode.NONE);
        }
    }
}
