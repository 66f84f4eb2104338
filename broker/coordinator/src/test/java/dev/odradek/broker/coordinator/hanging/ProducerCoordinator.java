package dev.odradek.broker.coordinator.hanging;

import static dev.odradek.broker.coordinator.hanging.ProducerLog.PRODUCER;
import static java.util.Objects.requireNonNull;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.EncodedRecord;
import dev.odradek.groups.transaction.TransactionRecordCodec;
import dev.odradek.groups.transaction.TransactionState;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.coordinator.TransactionLogKey;
import dev.odradek.wire.coordinator.TransactionLogValue;
import dev.odradek.wire.message.DescribeTransactionsResponse;
import dev.odradek.wire.message.InitProducerIdRequest;
import dev.odradek.wire.message.InitProducerIdResponse;
import dev.odradek.wire.message.ListTransactionsRequest;
import dev.odradek.wire.message.ListTransactionsResponse;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The transaction coordinator of [ProducerLog#PRODUCER]. The test writes its log, and the last
/// record is its state.
final class ProducerCoordinator {
    static final String TRANSACTIONAL_ID = "payments";
    static final int TIMEOUT_MS = 5_000;

    /// The coordinator epoch after the loss. It was 0 before.
    static final int CURRENT_EPOCH = 3;

    short transactionVersion = 1;

    private final ProducerLog log;
    private final Clock clock;
    private long timeMs = 500_000;
    private @Nullable TransactionLogValue last;

    ProducerCoordinator(ProducerLog log, Clock clock) {
        this.log = log;
        this.clock = clock;
    }

    /// Gives the following records the current coordinator epoch and the current time.
    ProducerCoordinator failOver() {
        log.lead(CURRENT_EPOCH);
        timeMs = clock.wallMs();
        return this;
    }

    ProducerCoordinator log(int epoch, TransactionState state, ProducerLog... partitions) {
        var topic =
                new TransactionLogValue.PartitionsSchema()
                        .topic(TestLogs.TOPIC)
                        .partitionIds(
                                Stream.of(partitions).map(each -> each.id().partition()).toList());
        last =
                new TransactionLogValue()
                        .producerId(PRODUCER)
                        .producerEpoch((short) epoch)
                        .transactionStatus((byte) state.ordinal())
                        .transactionPartitions(List.of(topic))
                        .transactionLastUpdateTimestampMs(timeMs)
                        .clientTransactionVersion(transactionVersion);
        var key = new TransactionLogKey().transactionalId(TRANSACTIONAL_ID);
        EncodedRecord record =
                TransactionRecordCodec.INSTANCE.encode(CoordinatorRecord.of(key, last, 1));
        ByteBuf batch = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(batch, Codec.of(Compression.NONE))) {
            builder.append(timeMs, record.key(), record.value());
            builder.finish();
        }
        log.append(batch);
        return this;
    }

    int producerEpoch() {
        return requireNonNull(last).producerEpoch();
    }

    ListTransactionsResponse list(ListTransactionsRequest request) {
        var response = new ListTransactionsResponse();
        if (last != null && request.producerIdFilters().contains(PRODUCER)) {
            response.transactionStates()
                    .add(
                            new ListTransactionsResponse.TransactionState()
                                    .transactionalId(TRANSACTIONAL_ID));
        }
        return response;
    }

    DescribeTransactionsResponse describe() {
        TransactionLogValue value = requireNonNull(last);
        var names =
                List.of(
                        "Empty",
                        "Ongoing",
                        "PrepareCommit",
                        "PrepareAbort",
                        "CompleteCommit",
                        "CompleteAbort");
        var topic =
                new DescribeTransactionsResponse.TopicData()
                        .topic(TestLogs.TOPIC)
                        .partitions(
                                requireNonNull(value.transactionPartitions())
                                        .getFirst()
                                        .partitionIds());
        var state =
                new DescribeTransactionsResponse.TransactionState()
                        .transactionalId(TRANSACTIONAL_ID)
                        .producerId(PRODUCER)
                        .producerEpoch(value.producerEpoch())
                        .transactionState(names.get(value.transactionStatus()))
                        .transactionTimeoutMs(TIMEOUT_MS)
                        .topics(List.of(topic));
        return new DescribeTransactionsResponse().transactionStates(List.of(state));
    }

    InitProducerIdResponse init(InitProducerIdRequest request) {
        if (request.producerEpoch() != producerEpoch()) {
            return new InitProducerIdResponse().errorCode(ErrorCode.PRODUCER_FENCED.code());
        }
        failOver().log(producerEpoch() + 1, TransactionState.EMPTY);
        return new InitProducerIdResponse();
    }
}
