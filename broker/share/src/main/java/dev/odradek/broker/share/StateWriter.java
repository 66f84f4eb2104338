package dev.odradek.broker.share;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.partition.Partition;
import dev.odradek.groups.sharestate.ShareStates;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.WriteShareGroupStateRequest;
import dev.odradek.wire.message.WriteShareGroupStateResponse.PartitionResult;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the state changes of a share-partition to its share coordinator. One write is in flight
/// at a time; changes that arrive meanwhile are batched into the next one.
@OwnedBy("its share-partition's monitor")
final class StateWriter {
    private static final Logger log = LoggerFactory.getLogger(StateWriter.class);

    /// Receives the result of an acknowledgement or a release.
    interface Callback {
        /// @param reason the error message; null with [ErrorCode#NONE]
        void onResult(ErrorCode error, @Nullable String reason);
    }

    /// @param isFinal whether the change stays in effect even if it cannot be written
    private record Pending(StateChange change, boolean isFinal, Callback callback) {}

    private final String groupId;
    private final Partition partition;
    private final int leaderEpoch;
    private final ShareStates states;
    private final List<Pending> queued = new ArrayList<>();
    private boolean isWriting;

    StateWriter(String groupId, Partition partition, int leaderEpoch, ShareStates states) {
        this.groupId = groupId;
        this.partition = partition;
        this.leaderEpoch = leaderEpoch;
        this.states = states;
    }

    /// Queues a change that is rolled back if it cannot be written.
    void add(StateChange change, Callback callback) {
        queued.add(new Pending(change, false, callback));
    }

    /// Queues a change that is already in effect.
    void addFinal(StateChange change) {
        queued.add(new Pending(change, true, (_, _) -> {}));
    }

    boolean isIdle() {
        return !isWriting && queued.isEmpty();
    }

    /// Batches all queued changes into a write, for the caller to send.
    ///
    /// @return null if a write is in flight or no change is queued
    @Nullable Write next(InFlightRecords records, int stateEpoch) {
        if (isWriting || queued.isEmpty()) {
            return null;
        }
        isWriting = true;
        List<Pending> batch = List.copyOf(queued);
        queued.clear();
        List<StateChange> changes = batch.stream().map(Pending::change).toList();
        return new Write(
                StateMessages.write(groupId, partition, leaderEpoch, stateEpoch, records, changes),
                batch);
    }

    /// Drops the queued changes, and returns their callbacks.
    List<Callback> drain() {
        List<Callback> callbacks = queued.stream().map(Pending::callback).toList();
        queued.clear();
        return callbacks;
    }

    /// One request to the share coordinator.
    final class Write {
        private final WriteShareGroupStateRequest request;
        private final List<Pending> batch;

        private Write(WriteShareGroupStateRequest request, List<Pending> batch) {
            this.request = request;
            this.batch = batch;
        }

        WriteShareGroupStateRequest request() {
            return request;
        }

        /// Sends the request. The caller must not hold the monitor.
        void send(Consumer<PartitionResult> onResponse) {
            states.write(
                    request,
                    response -> onResponse.accept(StateMessages.result(response, partition)));
        }

        /// Whether the write moves any record to ARCHIVING.
        boolean hasArchiving() {
            return batch.stream().anyMatch(each -> each.change().hasArchiving());
        }

        /// Returns the changes that stay in effect even if the write fails.
        List<StateChange> finalChanges() {
            return batch.stream().filter(Pending::isFinal).map(Pending::change).toList();
        }

        /// Commits or rolls back the changes, and allows the next write.
        void complete(Settlement settlement, boolean isWritten) {
            isWriting = false;
            for (Pending each : batch) {
                settlement.complete(each.change(), isWritten || each.isFinal());
            }
        }

        /// Reports the result to the callbacks. The caller must not hold the monitor.
        void report(ErrorCode error, @Nullable String message) {
            if (error != ErrorCode.NONE) {
                log.info(
                        "Failed to write the state of {} for share group {}: {} {}",
                        partition.topicPartition(),
                        groupId,
                        error,
                        message);
            }
            ErrorCode forClients = StateMessages.forClients(error);
            batch.forEach(each -> each.callback().onResult(forClients, message));
        }
    }
}
