package dev.odradek.broker.share;

import dev.odradek.base.logging.BugLog;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.task.QueueClosedException;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.partition.OffsetQuery;
import dev.odradek.broker.partition.Partition;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.ReadShareGroupStateResponse.PartitionResult;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Loads the state of a [SharePartition] from its share coordinator.
///
/// If the group has never read the partition, the loader chooses the start offset and stores it
/// before any record is delivered. Otherwise the next leader would choose a later start offset, and
/// skip the records in between.
///
/// Thread-safe.
final class StateLoader {
    private static final Logger log = LoggerFactory.getLogger(StateLoader.class);
    private static final BugLog bugs = new BugLog(log);
    private static final RateLimitedLog failures =
            RateLimitedLog.forFailures(LoggerFactory.getLogger(StateLoader.class));

    private final SharePartition owner;
    private final int leaderEpoch;
    private final ShareContext context;

    private record Load(
            FirstFetch first,
            Runnable forgetFirst,
            BiConsumer<StoredState, InFlightRecords> onLoaded) {}

    StateLoader(SharePartition owner, int leaderEpoch, ShareContext context) {
        this.owner = owner;
        this.leaderEpoch = leaderEpoch;
        this.context = context;
    }

    /// Reads the stored state.
    ///
    /// @param callback receives the result, including errors
    void read(Consumer<PartitionResult> callback) {
        Partition partition = owner.partition();
        context.states()
                .read(
                        StateMessages.read(owner.groupId(), partition, leaderEpoch),
                        response -> callback.accept(StateMessages.result(response, partition)));
    }

    /// @param forgetFirst called when `first` must not apply to a later load, because a start
    ///   offset is stored or the state is fenced
    /// @param onLoaded receives the stored state and its records; on failure the owner is closed
    ///   instead
    void load(
            FirstFetch first,
            Runnable forgetFirst,
            BiConsumer<StoredState, InFlightRecords> onLoaded) {
        var load = new Load(first, forgetFirst, onLoaded);
        read(state -> {
            if (state.errorCode() != ErrorCode.NONE.code()) {
                fail(load, "read", state.errorCode(), state.errorMessage());
            } else if (state.startOffset() == StateMessages.NO_OFFSET) {
                chooseStart(state, load);
            } else {
                restore(state, load);
            }
        });
    }

    private void chooseStart(PartitionResult state, Load load) {
        WorkerPool workers = owner.partition().log().io().requests();
        try {
            workers.execute(() -> {
                String reset = context.configs().apply(owner.groupId()).offsetReset();
                var _ =
                        ShareStartOffset.find(
                                        owner.partition(),
                                        reset,
                                        load.first().timeMs(),
                                        context.timers())
                                .thenAccept(start -> onStartFound(state, start, load));
            });
        } catch (QueueClosedException e) {
            // The node is shutting down.
            owner.close(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        }
    }

    private void onStartFound(PartitionResult state, OffsetQuery start, Load load) {
        try {
            switch (start) {
                case OffsetQuery.Found found -> {
                    long logStartOffset = owner.partition().log().logStartOffset();
                    long offset = load.first().limit(found.offset(), logStartOffset);
                    storeStart(state.startOffset(offset), load);
                }
                case OffsetQuery.Failed(ErrorCode error) -> owner.close(error);
            }
        } catch (RuntimeException bug) {
            bugs.report("storing the start offset of " + owner.partition().topicPartition(), bug);
            owner.close(ErrorCode.UNKNOWN_SERVER_ERROR);
        }
    }

    private void storeStart(PartitionResult state, Load load) {
        if (owner.closeError() != ErrorCode.NONE) {
            // Do not store the offset: a newer leader or share-partition may already be delivering
            // records from an earlier offset.
            return;
        }
        Partition partition = owner.partition();
        context.states()
                .write(
                        StateMessages.writeStart(
                                owner.groupId(),
                                partition,
                                leaderEpoch,
                                state.stateEpoch(),
                                state.startOffset()),
                        response -> {
                            var written = StateMessages.result(response, partition);
                            if (written.errorCode() == ErrorCode.NONE.code()) {
                                restore(state, load);
                            } else {
                                fail(load, "write", written.errorCode(), written.errorMessage());
                            }
                        });
    }

    private void restore(PartitionResult state, Load load) {
        load.forgetFirst().run();
        InFlightRecords records;
        try {
            records = InFlightRecords.load(state.startOffset(), state.stateBatches());
        } catch (IllegalArgumentException e) {
            String summary =
                    "Invalid state of %s for share group %s"
                            .formatted(owner.partition().topicPartition(), owner.groupId());
            failures.error(
                    RateLimitedLog.failureKey(summary, e),
                    () ->
                            summary
                                    + ": "
                                    + e.getMessage()
                                    + ". No records are delivered until its offsets are reset.");
            owner.close(ErrorCode.UNKNOWN_SERVER_ERROR);
            return;
        }
        load.onLoaded().accept(StoredState.of(state), records);
    }

    private void fail(Load load, String operation, short errorCode, @Nullable String message) {
        ErrorCode error = ErrorCode.of(errorCode);
        log.info(
                "Failed to {} the state of {} for share group {}, retrying with the next fetch: {} {}",
                operation,
                owner.partition().topicPartition(),
                owner.groupId(),
                error,
                message);
        // A closed owner may have been fenced by its own successor on this broker.
        if (StateMessages.isFenced(error) && owner.closeError() == ErrorCode.NONE) {
            load.forgetFirst().run();
        }
        owner.close(StateMessages.forClients(error));
    }
}
