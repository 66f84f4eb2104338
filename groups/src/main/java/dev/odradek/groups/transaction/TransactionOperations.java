package dev.odradek.groups.transaction;

import dev.odradek.groups.shard.OperationTable;
import dev.odradek.groups.shard.ReadKind;
import dev.odradek.wire.AddPartitionsToTxnMessages;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.AddOffsetsToTxnRequest;
import dev.odradek.wire.message.AddOffsetsToTxnResponse;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.EndTxnRequest;
import dev.odradek.wire.message.EndTxnResponse;
import dev.odradek.wire.message.InitProducerIdRequest;
import dev.odradek.wire.message.InitProducerIdResponse;
import dev.odradek.wire.message.ListTransactionsRequest;
import java.util.Objects;

/// The table of transaction coordinator operations: for each API, how to find the transactional ID
/// in the request and which class handles it.
///
/// Source of checks and errors: Kafka 4.3.1 TransactionCoordinator and KafkaApis.
public final class TransactionOperations {
    private TransactionOperations() {}

    /// Builds the table. The broker's request handlers serve InitProducerId without a transactional
    /// ID themselves, and split requests that name several transactional IDs.
    public static OperationTable<TransactionCoordinatorShard> of(
            TransactionCoordinatorSettings settings) {
        var table = new OperationTable<TransactionCoordinatorShard>();
        table.onDeferred(
                        Apis.INIT_PRODUCER_ID,
                        q -> Objects.requireNonNull(q.transactionalId()),
                        (shard, _, q, future, result) ->
                                shard.initProducerId().init(q, future, result))
                .creatingIf(
                        (shard, q) -> shard.lacksId(Objects.requireNonNull(q.transactionalId())))
                .checkedBy((q, _) -> checkInit(q, settings))
                .failingWith((_, version, error) ->
                        new InitProducerIdResponse()
                                .errorCode(fenced(error, version, 4))
                                .producerId(-1)
                                .producerEpoch((short) -1));
        table.onDeferred(
                        Apis.ADD_PARTITIONS_TO_TXN,
                        AddPartitionsToTxnMessages::transactionalId,
                        (shard, client, q, future, result) ->
                                shard.addPartitions().add(q, client, future, result))
                .dependingOnlyOn(
                        (shard, q) -> shard.lacksId(AddPartitionsToTxnMessages.transactionalId(q)))
                .checkedBy((q, _) -> checkId(AddPartitionsToTxnMessages.transactionalId(q)))
                .failingWith((q, version, error) -> {
                    ErrorCode reported = ErrorCode.of(fenced(error, version, 2));
                    return AddPartitionsToTxnMessages.response(q, version, _ -> reported);
                });
        table.onDeferred(
                        Apis.ADD_OFFSETS_TO_TXN,
                        AddOffsetsToTxnRequest::transactionalId,
                        (shard, _, q, future, result) ->
                                shard.addPartitions().addOffsets(q, future, result))
                .dependingOnlyOn((shard, q) -> shard.lacksId(q.transactionalId()))
                .checkedBy((q, _) -> checkId(q.transactionalId()))
                .failingWith((_, version, error) ->
                        new AddOffsetsToTxnResponse().errorCode(fenced(error, version, 2)));
        table.onDeferred(
                        Apis.END_TXN,
                        EndTxnRequest::transactionalId,
                        (shard, client, q, future, result) ->
                                shard.endTxn().end(q, client.apiVersion(), future, result))
                .dependingOnlyOn((shard, q) -> shard.lacksId(q.transactionalId()))
                .checkedBy((q, _) -> checkId(q.transactionalId()))
                .failingWith((_, version, error) ->
                        new EndTxnResponse().errorCode(fenced(error, version, 2)));
        table.onEveryShard(
                        Apis.LIST_TRANSACTIONS,
                        (shard, _, q, result) -> shard.queries().list(q, result.nowMs()))
                .reading(TransactionOperations::kindOf);
        table.on(
                        Apis.DESCRIBE_TRANSACTIONS,
                        q -> q.transactionalIds().getFirst(),
                        (shard, _, q, _) -> shard.queries().describe(q))
                .reading(ReadKind.EXACT)
                .checkedBy((q, _) -> checkId(q.transactionalIds().getFirst()));
        return table;
    }

    /// A search for producer IDs must be exact, because a transaction whose producer it misses is
    /// considered hanging, and may be aborted.
    private static ReadKind kindOf(ListTransactionsRequest request) {
        return request.producerIdFilters().isEmpty() ? ReadKind.OVERVIEW : ReadKind.EXACT;
    }

    private static ErrorCode checkId(String transactionalId) {
        return transactionalId.isEmpty() ? ErrorCode.INVALID_REQUEST : ErrorCode.NONE;
    }

    private static ErrorCode checkInit(
            InitProducerIdRequest request, TransactionCoordinatorSettings settings) {
        if ("".equals(request.transactionalId())) {
            return ErrorCode.INVALID_REQUEST;
        }
        if (request.enable2Pc() && !settings.isTwoPhaseCommitEnabled()) {
            return ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
        }
        if (request.keepPreparedTxn()) {
            return ErrorCode.UNSUPPORTED_VERSION;
        }
        int timeoutMs = request.transactionTimeoutMs();
        boolean isTimeoutInRange = timeoutMs > 0 && timeoutMs <= settings.maxTimeoutMs();
        return request.enable2Pc() || isTimeoutInRange
                ? ErrorCode.NONE
                : ErrorCode.INVALID_TRANSACTION_TIMEOUT;
    }

    /// Maps PRODUCER_FENCED to INVALID_PRODUCER_EPOCH for older clients.
    ///
    /// @param since the first API version that supports PRODUCER_FENCED
    private static short fenced(ErrorCode error, int apiVersion, int since) {
        boolean isUnknown = error == ErrorCode.PRODUCER_FENCED && apiVersion < since;
        return (isUnknown ? ErrorCode.INVALID_PRODUCER_EPOCH : error).code();
    }
}
