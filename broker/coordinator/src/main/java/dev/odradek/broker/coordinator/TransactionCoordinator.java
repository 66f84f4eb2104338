package dev.odradek.broker.coordinator;

import dev.odradek.base.task.Tasks;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.ThreadCounts;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.config.table.TransactionSettings;
import dev.odradek.groups.transaction.TransactionCluster;
import dev.odradek.groups.transaction.TransactionCoordinatorSettings;
import dev.odradek.groups.transaction.TransactionCoordinatorShard;
import dev.odradek.groups.transaction.TransactionOperations;
import dev.odradek.groups.transaction.TransactionRecordCodec;
import dev.odradek.wire.compress.Codec;

/// Builds the transaction coordinator from the broker settings.
public final class TransactionCoordinator {
    private TransactionCoordinator() {}

    public static CoordinatorRuntime<TransactionCoordinatorShard> open(
            BrokerConfig config,
            Clock clock,
            Tasks tasks,
            CoordinatorBudget budget,
            TransactionCluster cluster) {
        TransactionCoordinatorSettings settings = settings(config);
        return new CoordinatorRuntime<>(
                new CoordinatorRuntime.Definition<>(
                        CoordinatorType.TRANSACTION,
                        CoordinatorType.TRANSACTION.partitionCount(config),
                        "transaction-coordinator",
                        new ThreadCounts(config, tasks.processors()).transactionShards(),
                        TransactionOperations.of(settings),
                        shard -> new TransactionCoordinatorShard(settings, cluster, shard),
                        TransactionRecordCodec.INSTANCE,
                        new ShardSettings(
                                Codec.NONE,
                                config.get(
                                        TransactionSettings.TRANSACTION_STATE_LOG_LOAD_BUFFER_SIZE),
                                config.get(NodeSettings.REQUEST_TIMEOUT_MS))),
                clock,
                tasks,
                budget);
    }

    private static TransactionCoordinatorSettings settings(BrokerConfig config) {
        return new TransactionCoordinatorSettings(
                config.get(TransactionSettings.TRANSACTION_MAX_TIMEOUT_MS),
                config.get(
                        TransactionSettings
                                .TRANSACTION_ABORT_TIMED_OUT_TRANSACTION_CLEANUP_INTERVAL_MS),
                config.get(TransactionSettings.TRANSACTION_TWO_PHASE_COMMIT_ENABLE),
                config.get(TransactionSettings.TRANSACTIONAL_ID_EXPIRATION_MS),
                config.get(
                        TransactionSettings
                                .TRANSACTION_REMOVE_EXPIRED_TRANSACTION_CLEANUP_INTERVAL_MS),
                config.get(TransactionSettings.ADD_PARTITIONS_TO_TXN_RETRY_BACKOFF_MAX_MS));
    }
}
