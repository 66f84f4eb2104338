package dev.odradek.broker.coordinator;

import static dev.odradek.broker.coordinator.ScriptedRuntime.record;
import static dev.odradek.wire.ErrorCode.COORDINATOR_NOT_AVAILABLE;
import static dev.odradek.wire.ErrorCode.NOT_COORDINATOR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.task.QueueClosedException;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.TestConnection;
import dev.odradek.groups.GroupRecordCodec;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.log.producer.VerificationGuard;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ListGroupsRequest;
import dev.odradek.wire.message.ListGroupsResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Optional;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShardLifecycleTest {
    private final ScriptedRuntime coordinator = new ScriptedRuntime();
    private final CoordinatorRuntime<ScriptedRuntime.Shard> runtime = coordinator.runtime;
    private final SimTasks tasks = coordinator.tasks;
    private final MemoryLog log = coordinator.log;

    @Test
    void onlyALaterLeaderEpochReplacesTheShard() {
        log.commits(false);
        var waiting = coordinator.write("a");

        runtime.onElection(new MemoryLog(0, 0));
        tasks.runDue();
        assertThat(coordinator.shards).hasSize(1);
        assertThat(waiting).isEmpty();

        runtime.onElection(log.next());
        tasks.runDue();
        assertThat(coordinator.shards).hasSize(2);
        assertThat(waiting).containsExactly(NOT_COORDINATOR);
    }

    @Test
    void loadsAgainUntilTheLogIsReadable() {
        coordinator.write("a");
        log.damage();
        runtime.onElection(log.next());
        tasks.runForMs(100);
        assertThat(runtime.count(ShardState.ACTIVE)).isZero();

        // The same change restores the byte.
        log.damage();
        tasks.runForMs(100);

        assertThat(runtime.count(ShardState.ACTIVE)).isOne();
        assertThat(coordinator.shards.getLast().groups).containsExactly("a");
    }

    @Test
    void loadsRecordsInTheMessageFormatOfKafka010() {
        byte[] key = GroupRecordCodec.INSTANCE.encode(record("old")).key();
        ByteBuf message =
                Unpooled.buffer()
                        .writeByte(1)
                        .writeByte(0)
                        .writeLong(1_000)
                        .writeInt(key.length)
                        .writeBytes(key)
                        .writeInt(-1);
        var crc = new CRC32();
        crc.update(message.nioBuffer());
        ByteBuf entry =
                Unpooled.buffer()
                        .writeLong(0)
                        .writeInt(Integer.BYTES + message.readableBytes())
                        .writeInt((int) crc.getValue())
                        .writeBytes(message);
        log.append(entry, VerificationGuard.NONE, 0);

        runtime.onElection(log.next());
        tasks.runDue();

        assertThat(coordinator.shards.getLast().groups).containsExactly("old");
    }

    @Test
    void stalledShardRejectsNewRequestsAndResignsWithoutItsQueue() {
        var queued = coordinator.submit(_ -> {});
        var listed = new ArrayList<ListGroupsResponse>();
        var connection = new TestConnection(tasks, ListenerRole.BROKER).state();
        runtime.submitToAll(
                Apis.LIST_GROUPS,
                new RequestContext((short) 4, 1, "client", 0, connection),
                new ListGroupsRequest(),
                listed::addAll);
        log.stall();

        assertThat(coordinator.submit(_ -> {})).containsExactly(COORDINATOR_NOT_AVAILABLE);
        runtime.onResignation(0);

        assertThat(queued).containsExactly(NOT_COORDINATOR);
        assertThat(listed)
                .extracting(ListGroupsResponse::errorCode)
                .containsExactly(NOT_COORDINATOR.code());
    }

    @Test
    void queryThatFailsAnAssertionHasNoResult() {
        var result =
                runtime.query(
                        0,
                        _ -> {
                            Invariant.check(false, "planted");
                            return "state";
                        });
        tasks.runDue();

        assertThat(result).isCompletedWithValue(Optional.empty());
    }

    @Test
    void closingFailsWaitingRequestsAndAcceptsNoMoreWork() {
        log.commits(false);
        var waiting = coordinator.write("a");
        var late = new ArrayList<ErrorCode>();

        runtime.close();
        coordinator
                .shards
                .getFirst()
                .context
                .executor()
                .submit(
                        new ResponseFuture<ErrorCode>() {
                            @Override
                            public void complete(ErrorCode response) {
                                late.add(response);
                            }

                            @Override
                            public void fail(ErrorCode error) {
                                late.add(error);
                            }
                        },
                        _ -> {});

        assertThat(waiting).containsExactly(NOT_COORDINATOR);
        assertThat(late).containsExactly(NOT_COORDINATOR);
        assertThatThrownBy(() -> runtime.onElection(log.next()))
                .isInstanceOf(QueueClosedException.class);
    }

    @ParameterizedTest
    @CsvSource({"59999, 20", "60000, 10"})
    void reloadDelayStartsAgainAMinuteAfterAFailedAssertion(long quietMs, long delayMs) {
        var backoff = new ReloadBackoff(coordinator.clock);
        backoff.onFailure(ReloadBackoff.Cause.FAILED_ASSERTION);

        tasks.runForMs(quietMs);

        assertThat(backoff.onFailure(ReloadBackoff.Cause.FAILED_ASSERTION)).isEqualTo(delayMs);
    }
}
