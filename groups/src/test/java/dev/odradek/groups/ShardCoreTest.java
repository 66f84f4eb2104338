package dev.odradek.groups;

import static dev.odradek.wire.ErrorCode.COORDINATOR_NOT_AVAILABLE;
import static dev.odradek.wire.ErrorCode.NONE;
import static dev.odradek.wire.ErrorCode.UNKNOWN_SERVER_ERROR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.groups.shard.BatchLimit;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.CoordinatorShard;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.groups.shard.ShardCore;
import dev.odradek.groups.shard.TimerKey;
import dev.odradek.groups.shard.UndoLog;
import dev.odradek.groups.shard.UndoValue;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.coordinator.GroupMetadataKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Drives a shard whose state is a string, to which each record appends one letter.
class ShardCoreTest {
    private static final int RECORD_BYTES = 5;
    private static final int BATCH_RECORDS = 3;
    private static final int TIMEOUT_MS = 100;

    /// The letter whose replay throws.
    private static final String POISON = "!";

    private record SomeTimer() implements TimerKey {}

    private final UndoLog undo = new UndoLog();
    private final UndoValue<String> state = new UndoValue<>(undo, "");
    private final ScenarioTimers timers = new ScenarioTimers();
    private final ShardCore<Letters> core =
            new ShardCore<>(
                    new Letters(),
                    undo,
                    timers,
                    GroupRecordCodec.INSTANCE,
                    new ShardCore.Limits(
                            BatchLimit.ofBytes(BATCH_RECORDS * RECORD_BYTES), TIMEOUT_MS));
    private long endOffset;
    private int firedTimers;

    @BeforeEach
    void load() {
        core.loaded(0, 0, 0);
    }

    @Test
    void operationThatThrowsLeavesOnlyTheEarlierOnes() {
        write("a");

        assertThatThrownBy(() ->
                        execute(result -> {
                            result.allowSplit();
                            result.appendTogether(records("bc"));
                            records("d" + POISON).forEach(result::append);
                        }))
                .isInstanceOf(IllegalStateException.class);
        write("e");

        assertThat(state.get()).isEqualTo("ae");
        assertThat(core.pendingBytes()).isEqualTo(2 * RECORD_BYTES);
        assertThat(unitSizes()).containsExactly(1, 1);
    }

    @Test
    void markerThatThrowsChangesNothing() {
        assertThatThrownBy(() -> core.endTransaction(7, true, new Outcome()))
                .isInstanceOf(IllegalStateException.class);

        assertThat(state.get()).isEmpty();
        assertThat(core.isPending()).isFalse();
    }

    @Test
    void operationThatExceedsABatchIsUndoneAndFails() {
        write("abc");
        var callback = new ArrayList<ErrorCode>();

        Outcome outcome =
                execute(result -> {
                    state.set("changed");
                    records("defg").forEach(result::appendWithoutReplay);
                    result.whenCommitted((error, _) -> callback.add(error));
                });

        assertThat(outcome.errors).containsExactly(UNKNOWN_SERVER_ERROR);
        assertThat(callback).containsExactly(UNKNOWN_SERVER_ERROR);
        assertThat(state.get()).isEqualTo("abc");
        assertThat(unitSizes()).containsExactly(3);
    }

    @Test
    void splitsAnOperationOnlyIfItExceedsABatch() {
        for (String letters : List.of("abc", "defg")) {
            execute(result -> {
                result.allowSplit();
                records(letters).forEach(result::append);
            });
        }
        assertThat(unitSizes()).containsExactly(3, 1, 1, 1, 1);

        append();
        write("h");
        assertThat(unitSizes()).containsExactly(1);
    }

    @Test
    void respondsAtOnceIfTheCommitWasReportedBeforeTheAppend() {
        Outcome outcome = write("a");
        core.committed(0, 1);
        assertThat(outcome.errors).isEmpty();

        append();

        assertThat(outcome.errors).containsExactly(NONE);
    }

    @Test
    void eachAppendHasItsOwnCommitTimeout() {
        Outcome committed = write("a");
        append();
        advance(10);
        Outcome second = write("b");
        append();
        advance(30);
        Outcome third = write("c");
        append();
        core.committed(timers.nowMs(), 1);

        advance(TIMEOUT_MS - 31);
        assertThat(second.errors).isEmpty();
        advance(1);
        assertThat(second.errors).containsExactly(COORDINATOR_NOT_AVAILABLE);
        assertThat(third.errors).isEmpty();
        advance(30);
        assertThat(third.errors).containsExactly(COORDINATOR_NOT_AVAILABLE);
        assertThat(committed.errors).containsExactly(NONE);
    }

    @Test
    void operationWithoutRecordsTimesOutAfterTheEarlierWriteHasTimedOut() {
        write("a");
        append();
        advance(TIMEOUT_MS);

        Outcome read = write("");
        assertThat(read.errors).isEmpty();
        advance(TIMEOUT_MS);

        assertThat(read.errors).containsExactly(COORDINATOR_NOT_AVAILABLE);
    }

    @Test
    void queryShowsEachAppendOnceItIsCommitted() {
        write("a");
        append();
        write("b");
        append();
        write("c");
        assertThat(committedState()).isEmpty();

        core.committed(0, 1);
        assertThat(committedState()).isEqualTo("a");
        core.appendFailed(0, ErrorCode.NOT_ENOUGH_REPLICAS);
        core.committed(0, 2);

        assertThat(committedState()).isEqualTo("ab").isEqualTo(state.get());
    }

    @Test
    void changeWithoutARecordIsShownWithTheEarlierRecords() {
        execute(_ -> state.set("x"));
        assertThat(committedState()).isEqualTo("x");
        write("a");
        append();
        execute(_ -> state.set("y"));
        assertThat(committedState()).isEqualTo("x");

        core.committed(0, endOffset);

        assertThat(committedState()).isEqualTo("y");
    }

    @Test
    void queryMustNotChangeTheState() {
        write("a");

        assertThatThrownBy(() ->
                        core.query(letters -> {
                            letters.add("b");
                            return letters;
                        }))
                .hasMessageContaining("a read has changed the state");
    }

    private String committedState() {
        return core.query(_ -> state.get()).orElseThrow();
    }

    @Test
    void runsNoTimerOnceEverythingIsCommitted() {
        write("a");
        append();

        core.committed(0, endOffset);
        advance(10 * TIMEOUT_MS);

        assertThat(firedTimers).isZero();
    }

    @Test
    void unloadingFailsEachRequestOnceAndLeavesNothingToDo() {
        Outcome inFlight = write("a");
        append();
        Outcome pending = write("b");

        core.unload(0);
        advance(10 * TIMEOUT_MS);

        assertThat(inFlight.errors).containsExactly(ErrorCode.NOT_COORDINATOR);
        assertThat(pending.errors).containsExactly(ErrorCode.NOT_COORDINATOR);
        assertThat(core.isPending()).isFalse();
        assertThat(firedTimers).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "none,     false, COORDINATOR_LOAD_IN_PROGRESS",
        "none,     true,  NONE",
        "record,   false, NONE",
        "timer,    false, NONE",
        "callback, false, NONE"
    })
    void onlyAResponseWithoutAnEffectMayBeRejected(
            String effect, boolean isAdmitted, ErrorCode error) {
        var outcome = new Outcome();
        var failed = new Outcome();

        core.execute(
                0,
                (_, result) -> {
                    switch (effect) {
                        case "record" -> result.append(records("a").getFirst());
                        case "timer" -> result.schedule(new SomeTimer(), 1);
                        case "callback" -> result.whenCommitted((_, _) -> {});
                        default -> {}
                    }
                    result.complete(outcome, NONE);
                    result.fail(failed, ErrorCode.GROUP_ID_NOT_FOUND);
                    result.failReadsUnless(_ -> isAdmitted, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
                });
        if (core.isPending()) {
            append();
            core.committed(0, endOffset);
        }

        assertThat(outcome.errors).containsExactly(error);
        assertThat(failed.errors).containsExactly(ErrorCode.GROUP_ID_NOT_FOUND);
    }

    private Outcome write(String letters) {
        return execute(result -> records(letters).forEach(result::append));
    }

    private Outcome execute(Consumer<CoordinatorResult> operation) {
        var outcome = new Outcome();
        core.execute(
                timers.nowMs(),
                (_, result) -> {
                    operation.accept(result);
                    result.complete(outcome, NONE);
                });
        return outcome;
    }

    private void append() {
        endOffset += core.pending().size();
        core.appended(timers.nowMs(), endOffset - 1);
    }

    private void advance(long ms) {
        timers.advance(
                ms,
                key -> {
                    firedTimers++;
                    core.onTimer(timers.nowMs(), key);
                });
    }

    /// Returns the length of each run of pending records that must share a batch.
    private List<Integer> unitSizes() {
        var sizes = new ArrayList<Integer>();
        for (int from = 0; from < core.pending().size(); from = core.pendingUnitEnd(from)) {
            sizes.add(core.pendingUnitEnd(from) - from);
        }
        return sizes;
    }

    private static List<CoordinatorRecord> records(String letters) {
        return letters.chars()
                .mapToObj(letter ->
                        CoordinatorRecord.tombstone(
                                new GroupMetadataKey().group(Character.toString(letter))))
                .toList();
    }

    private static final class Outcome implements ResponseFuture<ErrorCode> {
        final List<ErrorCode> errors = new ArrayList<>();

        @Override
        public void complete(ErrorCode response) {
            errors.add(response);
        }

        @Override
        public void fail(ErrorCode error) {
            errors.add(error);
        }
    }

    private final class Letters implements CoordinatorShard {
        @Override
        public void replay(long offset, long producerId, CoordinatorRecord record) {
            add(((GroupMetadataKey) record.key()).group());
        }

        @Override
        public void replayMarker(long producerId, boolean committed) {
            add(POISON);
        }

        private void add(String letter) {
            state.set(state.get() + letter);
            if (letter.equals(POISON)) {
                throw new IllegalStateException("planted");
            }
        }

        @Override
        public void onLoaded(CoordinatorResult result) {}

        @Override
        public void onUnloaded(CoordinatorResult result) {}

        @Override
        public void onTimer(TimerKey key, CoordinatorResult result) {}

        @Override
        public void onTopicsDeleted(Map<String, Uuid> deleted, CoordinatorResult result) {}
    }
}
