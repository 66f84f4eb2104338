package dev.odradek.broker.share;

import dev.odradek.groups.sharestate.ShareStates;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.DeleteShareGroupStateRequest;
import dev.odradek.wire.message.DeleteShareGroupStateResponse;
import dev.odradek.wire.message.InitializeShareGroupStateRequest;
import dev.odradek.wire.message.InitializeShareGroupStateResponse;
import dev.odradek.wire.message.ReadShareGroupStateRequest;
import dev.odradek.wire.message.ReadShareGroupStateResponse;
import dev.odradek.wire.message.ReadShareGroupStateSummaryRequest;
import dev.odradek.wire.message.ReadShareGroupStateSummaryResponse;
import dev.odradek.wire.message.WriteShareGroupStateRequest;
import dev.odradek.wire.message.WriteShareGroupStateResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// A fake share coordinator that stores the state of one partition, record by record. It responds
/// when `delay` runs the task passed to it.
final class FakeShareStates implements ShareStates {
    private final Consumer<Runnable> delay;
    private final Supplier<ErrorCode> nextError;
    private final List<WriteShareGroupStateRequest.PartitionData> written = new ArrayList<>();
    private final Map<Long, Record> records = new TreeMap<>();
    private Consumer<WriteShareGroupStateRequest.PartitionData> onStored = _ -> {};
    private Consumer<Runnable> readResponseDelay = Runnable::run;
    private long startOffset = -1;
    private int leaderEpoch;
    private int stateEpoch;

    private record Record(byte state, short deliveryCount) {}

    /// @param nextError supplies the error of the next request, or NONE for success
    FakeShareStates(Consumer<Runnable> delay, Supplier<ErrorCode> nextError) {
        this.delay = delay;
        this.nextError = nextError;
    }

    /// Replaces the state, as a reset or a new group of the same name does.
    void initialize(int newStateEpoch, long newStartOffset) {
        stateEpoch = newStateEpoch;
        startOffset = newStartOffset;
        records.clear();
    }

    /// Sets the observer of successful writes.
    void onStored(Consumer<WriteShareGroupStateRequest.PartitionData> observer) {
        onStored = observer;
    }

    /// Delays the responses to reads after the state has been read.
    void delayReadResponses(Consumer<Runnable> responseDelay) {
        readResponseDelay = responseDelay;
    }

    /// Returns the successful writes so far.
    List<WriteShareGroupStateRequest.PartitionData> written() {
        return written;
    }

    @Override
    public void read(
            ReadShareGroupStateRequest request, Consumer<ReadShareGroupStateResponse> callback) {
        delay.accept(() -> {
            var topic = request.topics().getFirst();
            var requested = topic.partitions().getFirst();
            ErrorCode error = check(requested.leaderEpoch());
            var result =
                    new ReadShareGroupStateResponse.PartitionResult()
                            .partition(requested.partition())
                            .errorCode(error.code())
                            .stateEpoch(stateEpoch)
                            .startOffset(startOffset);
            if (error == ErrorCode.NONE) {
                records.forEach((offset, record) ->
                        result.stateBatches()
                                .add(
                                        new ReadShareGroupStateResponse.StateBatch()
                                                .firstOffset(offset)
                                                .lastOffset(offset)
                                                .deliveryState(record.state())
                                                .deliveryCount(record.deliveryCount())));
            }
            var topicResult =
                    new ReadShareGroupStateResponse.ReadStateResult().topicId(topic.topicId());
            topicResult.partitions().add(result);
            var response = new ReadShareGroupStateResponse();
            response.results().add(topicResult);
            readResponseDelay.accept(() -> callback.accept(response));
        });
    }

    @Override
    public void write(
            WriteShareGroupStateRequest request, Consumer<WriteShareGroupStateResponse> callback) {
        delay.accept(() -> {
            var topic = request.topics().getFirst();
            var requested = topic.partitions().getFirst();
            ErrorCode error = check(requested.leaderEpoch());
            if (error == ErrorCode.NONE) {
                store(requested);
            }
            var topicResult =
                    new WriteShareGroupStateResponse.WriteStateResult().topicId(topic.topicId());
            topicResult
                    .partitions()
                    .add(
                            new WriteShareGroupStateResponse.PartitionResult()
                                    .partition(requested.partition())
                                    .errorCode(error.code()));
            var response = new WriteShareGroupStateResponse();
            response.results().add(topicResult);
            callback.accept(response);
        });
    }

    private ErrorCode check(int epoch) {
        if (epoch < leaderEpoch) {
            return ErrorCode.FENCED_LEADER_EPOCH;
        }
        leaderEpoch = epoch;
        return nextError.get();
    }

    private void store(WriteShareGroupStateRequest.PartitionData requested) {
        written.add(requested);
        onStored.accept(requested);
        startOffset = Math.max(startOffset, requested.startOffset());
        for (var batch : requested.stateBatches()) {
            for (long offset = batch.firstOffset(); offset <= batch.lastOffset(); offset++) {
                records.put(offset, new Record(batch.deliveryState(), batch.deliveryCount()));
            }
        }
        records.keySet().removeIf(offset -> offset < startOffset);
    }

    @Override
    public void initialize(
            InitializeShareGroupStateRequest request,
            Consumer<InitializeShareGroupStateResponse> callback) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void delete(
            DeleteShareGroupStateRequest request,
            Consumer<DeleteShareGroupStateResponse> callback) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void summarize(
            ReadShareGroupStateSummaryRequest request,
            Consumer<ReadShareGroupStateSummaryResponse> callback) {
        throw new UnsupportedOperationException();
    }
}
