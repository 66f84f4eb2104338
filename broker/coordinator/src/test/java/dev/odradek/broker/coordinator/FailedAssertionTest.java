package dev.odradek.broker.coordinator;

import static dev.odradek.wire.ErrorCode.NONE;
import static dev.odradek.wire.ErrorCode.NOT_COORDINATOR;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.logging.BugLog;
import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.groups.GroupRecordCodec;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.CoordinatorShard;
import dev.odradek.groups.shard.OperationTable;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.groups.shard.TimerKey;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.coordinator.GroupMetadataKey;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.HeartbeatRequest;
import dev.odradek.wire.message.HeartbeatResponse;
import dev.odradek.wire.record.EndTxnMarker;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.logging.Level;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// A failed assertion stops only its shard, which leaves no request waiting and is then reloaded.
class FailedAssertionTest {
    // Two keys of different shards that share a queue.
    private static final String KEY = "b";
    private static final String OTHER_KEY = "a";

    private enum Action {
        WRITE,
        /// Never responds, like a join that the failed operation has taken out of its group.
        WAIT,
        FAIL,
        FAIL_IN_TIMER,
        FAIL_ON_COMMIT
    }

    private record FailingTimer() implements TimerKey {}

    @AutoClose
    private final CapturedLog errors = new CapturedLog(ShardDriver.class.getName(), Level.SEVERE);

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final MemoryLog log = new MemoryLog(0, 0);
    private final CoordinatorRuntime<FaultyShard> runtime;
    private int loads;
    private boolean failsOnLoad;
    private boolean failsOnUnload;

    FailedAssertionTest() {
        var operations = new OperationTable<FaultyShard>();
        operations.onDeferred(
                Apis.HEARTBEAT,
                HeartbeatRequest::groupId,
                (shard, _, request, future, result) ->
                        shard.run(Action.valueOf(request.memberId()), future, result));
        var definition =
                new CoordinatorRuntime.Definition<>(
                        CoordinatorType.GROUP,
                        2,
                        "test",
                        1,
                        operations,
                        _ -> new FaultyShard(),
                        GroupRecordCodec.INSTANCE,
                        new ShardSettings(Codec.NONE, 1_000, 5_000));
        runtime = new CoordinatorRuntime<>(definition, clock, tasks, new CoordinatorBudget(clock));
        runtime.onElection(log);
        runtime.onElection(new MemoryLog(1, 0));
        tasks.runDue();
    }

    @Test
    void failedOperationStopsItsShardBeforeThePendingRecordsAreWritten() {
        var waiting = send(KEY, Action.WAIT);
        var earlier = send(KEY, Action.WRITE);
        var failed = send(KEY, Action.FAIL);
        var later = send(KEY, Action.WRITE);
        tasks.runDue();

        assertThat(List.of(waiting, earlier, failed, later)).containsOnly(List.of(NOT_COORDINATOR));
        assertThat(log.logEndOffset()).isZero();
        assertStoppedAndReloaded();
    }

    @Test
    void appendAtAnEarlierOffsetIsNotAcknowledged() {
        log.commits(false);
        log.misreportNextAppend();

        var response = send(KEY, Action.WRITE);
        tasks.runDue();

        assertThat(response).containsExactly(NOT_COORDINATOR);
        assertThat(errors.lines())
                .singleElement()
                .asString()
                .contains("writing to test partition 0", "reloaded", BugLog.PLEASE_REPORT);
        log.commits(true);
        assertStoppedAndReloaded();
    }

    @Test
    void markerIsNotWrittenAfterAFailedFlush() {
        var marker = new ArrayList<ErrorCode>();

        send(KEY, Action.FAIL_ON_COMMIT);
        runtime.endTransaction(
                0, new TransactionEnd(1, (short) 0, new EndTxnMarker(true, 0), 0), marker::add);
        tasks.runDue();

        assertThat(marker).containsExactly(NOT_COORDINATOR);
        assertThat(log.logEndOffset()).isOne();
        assertStoppedAndReloaded();
    }

    @Test
    void failedTimerStopsItsShard() {
        send(KEY, Action.FAIL_IN_TIMER);
        tasks.runForMs(2);

        assertStoppedAndReloaded();
    }

    @Test
    void failedCommitCallbackStopsItsShardAfterTheCommittedResponse() {
        log.commits(false);
        var committed = send(KEY, Action.FAIL_ON_COMMIT);
        tasks.runDue();
        var later = send(KEY, Action.WRITE);
        tasks.runDue();

        log.commits(true);
        tasks.runDue();

        assertThat(committed).containsExactly(NONE);
        assertThat(later).containsExactly(NOT_COORDINATOR);
        assertStoppedAndReloaded();
    }

    @Test
    void shardIsReloadedEvenIfItsUnloadFails() {
        failsOnUnload = true;

        send(KEY, Action.FAIL);
        tasks.runDue();

        assertStoppedAndReloaded();
    }

    @Test
    void failedActivationStopsItsShard() {
        failsOnLoad = true;
        runtime.onElection(log.next());
        tasks.runDue();
        failsOnLoad = false;

        assertStoppedAndReloaded();
    }

    @Test
    void reloadsSlowDownDespiteSuccessfulWritesUntilTheFailuresEnd() {
        for (int i = 0; i < 600; i++) {
            send(KEY, Action.WRITE);
            tasks.runDue();
            send(KEY, Action.FAIL);
            tasks.runForMs(100);
        }
        assertThat(loads).isBetween(10, 20);

        tasks.runForMs(60_000);
        send(KEY, Action.FAIL);
        tasks.runDue();
        assertStoppedAndReloaded();
    }

    private void assertStoppedAndReloaded() {
        var rejected = send(KEY, Action.WRITE);
        var other = send(OTHER_KEY, Action.WRITE);
        tasks.runDue();
        assertThat(rejected).containsExactly(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
        assertThat(other).containsExactly(NONE);

        tasks.runForMs(10);
        var retried = send(KEY, Action.WRITE);
        tasks.runDue();
        assertThat(retried).containsExactly(NONE);
    }

    private List<ErrorCode> send(String key, Action action) {
        var responses = new ArrayList<ErrorCode>();
        runtime.submitLocal(
                Apis.HEARTBEAT,
                4,
                new HeartbeatRequest().groupId(key).memberId(action.name()),
                response -> responses.add(ErrorCode.of(response.errorCode())));
        return responses;
    }

    private final class FaultyShard implements CoordinatorShard {
        void run(
                Action action, ResponseFuture<HeartbeatResponse> future, CoordinatorResult result) {
            switch (action) {
                case WRITE -> {}
                case WAIT -> {
                    return;
                }
                case FAIL -> failIf(true);
                case FAIL_IN_TIMER -> result.schedule(new FailingTimer(), 1);
                case FAIL_ON_COMMIT -> result.whenCommitted((_, _) -> failIf(true));
            }
            result.append(CoordinatorRecord.tombstone(new GroupMetadataKey().group("g")));
            result.complete(future, new HeartbeatResponse());
        }

        private static void failIf(boolean fails) {
            Invariant.check(!fails, "planted");
        }

        @Override
        public void onLoaded(CoordinatorResult result) {
            loads++;
            failIf(failsOnLoad);
        }

        @Override
        public void onUnloaded(CoordinatorResult result) {
            failIf(failsOnUnload);
        }

        @Override
        public void onTimer(TimerKey key, CoordinatorResult result) {
            failIf(true);
        }

        @Override
        public void replay(long offset, long producerId, CoordinatorRecord record) {}

        @Override
        public void replayMarker(long producerId, boolean committed) {}

        @Override
        public void onTopicsDeleted(Map<String, Uuid> deleted, CoordinatorResult result) {}
    }
}
