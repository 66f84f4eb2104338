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
final class KeptStates implements ShareStates {
    private final Consumer<Runnable> delay;
    private final Supplier<ErrorCode> trouble;
    private final List<WriteShareGroupStateRequest.PartitionData> written = new ArrayList<>();
    private final Map<Long, Record> records = new TreeMap<>();
    private long startOffset = -1;
    private int leaderEpoch;
    private int stateEpoch;

    private record Record(byte state, short deliveryCount) {}

    /// @param trouble supplies the error of the next request, or NONE for success
    KeptStates(Consumer<Runnable> delay, Supplier<ErrorCode> trouble) {
        this.delay = delay;
        this.trouble = trouble;
    }

    /// Replaces the state, as a reset or a new group of the same name does.
    void initialize(int newStateEpoch, long newStartOffset) {
        stateEpoch = newStateEpoch;
        startOffset = newStartOffset;
        records.clear();
    }

    /// Returns the successful writes so far.
    List<WriteShareGroupStateRequest.PartitionData> written() {
        return written;
    }

    @Override
    public void read(
            ReadShareGroupStateRequest request, Consumer<ReadShareGroupStateResponse> then) {
        delay.accept(() -> {
            var topic = request.topics().getFirst();
            var asked = topic.partitions().getFirst();
            ErrorCode error = check(asked.leaderEpoch());
            var result =
                    new ReadShareGroupStateResponse.PartitionResult()
                            .partition(asked.partition())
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
            var answer = new ReadShareGroupStateResponse.ReadStateResult().topicId(topic.topicId());
            answer.partitions().add(result);
            var response = new ReadShareGroupStateResponse();
            response.results().add(answer);
            then.accept(response);
        });
    }

    @Override
    public void write(
            WriteShareGroupStateRequest request, Consumer<WriteShareGroupStateResponse> then) {
        delay.accept(() -> {
            var topic = request.topics().getFirst();
            var asked = topic.partitions().getFirst();
            ErrorCode error = check(asked.leaderEpoch());
            if (error == ErrorCode.NONE) {
                keep(asked);
            }
            var answer =
                    new WriteShareGroupStateResponse.WriteStateResult().topicId(topic.topicId());
            answer.partitions()
                    .add(
                            new WriteShareGroupStateResponse.PartitionResult()
                                    .partition(asked.partition())
                                    .errorCode(error.code()));
            var response = new WriteShareGroupStateResponse();
            response.results().add(answer);
            then.accept(response);
        });
    }

    private ErrorCode check(int epoch) {
        if (epoch < leaderEpoch) {
            return ErrorCode.FENCED_LEADER_EPOCH;
        }
        leaderEpoch = epoch;
        return trouble.get();
    }

    private void keep(WriteShareGroupStateRequest.PartitionData asked) {
        written.add(asked);
        startOffset = Math.max(startOffset, asked.startOffset());
        for (var batch : asked.stateBatches()) {
            for (long offset = batch.firstOffset(); offset <= batch.lastOffset(); offset++) {
                records.put(offset, new Record(batch.deliveryState(), batch.deliveryCount()));
            }
        }
        records.keySet().removeIf(offset -> offset < startOffset);
    }

    @Override
    public void initialize(
            InitializeShareGroupStateRequest request,
            Consumer<InitializeShareGroupStateResponse> then) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void delete(
            DeleteShareGroupStateRequest request, Consumer<DeleteShareGroupStateResponse> then) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void summarize(
            ReadShareGroupStateSummaryRequest request,
            Consumer<ReadShareGroupStateSummaryResponse> then) {
        throw new UnsupportedOperationException();
    }
}
