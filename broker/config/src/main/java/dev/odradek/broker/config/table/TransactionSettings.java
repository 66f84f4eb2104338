package dev.odradek.broker.config.table;

import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingTable;
import dev.odradek.broker.config.setting.Unit;

/// Settings for transactions, the transaction coordinator and the transaction state topic.
public final class TransactionSettings {
    static final SettingTable TABLE = new SettingTable(Scope.BROKER);

    public static final Setting<Integer> TRANSACTION_MAX_TIMEOUT_MS =
            TABLE.intOf("transaction.max.timeout.ms", 900_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .high()
                    .doc("The longest transaction timeout that a producer may request.");

    public static final Setting<Integer> TRANSACTION_STATE_LOG_NUM_PARTITIONS =
            TABLE.intOf("transaction.state.log.num.partitions", 50)
                    .atLeast(1)
                    .high()
                    .doc(
                            "The number of partitions of the transaction state topic. Do not"
                                    + " change it after the topic has been created.");

    public static final Setting<Short> TRANSACTION_STATE_LOG_REPLICATION_FACTOR =
            TABLE.shortOf("transaction.state.log.replication.factor", 3)
                    .atLeast(1)
                    .high()
                    .doc("The replication factor of the transaction state topic.");

    public static final Setting<Integer> TRANSACTION_STATE_LOG_MIN_ISR =
            TABLE.intOf("transaction.state.log.min.isr", 2)
                    .atLeast(1)
                    .high()
                    .doc("The min.insync.replicas value of the transaction state topic.");

    public static final Setting<Integer> TRANSACTION_STATE_LOG_SEGMENT_BYTES =
            TABLE.intOf("transaction.state.log.segment.bytes", 100 * 1024 * 1024)
                    .atLeast(1)
                    .in(Unit.BYTES)
                    .high()
                    .doc("The segment size of the transaction state topic.");

    public static final Setting<Integer> TRANSACTION_STATE_LOG_LOAD_BUFFER_SIZE =
            TABLE.intOf("transaction.state.log.load.buffer.size", 5 * 1024 * 1024)
                    .atLeast(1)
                    .in(Unit.BYTES)
                    .high()
                    .doc(
                            "The amount of data read at a time when the coordinator loads a"
                                    + " partition of the transaction state topic.");

    public static final Setting<Integer> TRANSACTIONAL_ID_EXPIRATION_MS =
            TABLE.intOf("transactional.id.expiration.ms", 604_800_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .high()
                    .doc(
                            "How long a transactional ID may go without a transaction before it"
                                    + " expires.");

    public static final Setting<Integer>
            TRANSACTION_ABORT_TIMED_OUT_TRANSACTION_CLEANUP_INTERVAL_MS =
                    TABLE.intOf(
                                    "transaction.abort.timed.out.transaction.cleanup.interval.ms",
                                    10_000)
                            .atLeast(1)
                            .in(Unit.MILLISECONDS)
                            .low()
                            .doc(
                                    "How often the coordinator checks for timed-out"
                                            + " transactions and aborts them.");

    public static final Setting<Integer>
            TRANSACTION_REMOVE_EXPIRED_TRANSACTION_CLEANUP_INTERVAL_MS =
                    TABLE.intOf(
                                    "transaction.remove.expired.transaction.cleanup.interval.ms",
                                    3_600_000)
                            .atLeast(1)
                            .in(Unit.MILLISECONDS)
                            .low()
                            .doc(
                                    "How often the coordinator checks for expired transactional"
                                            + " IDs and removes them.");

    public static final Setting<Boolean> TRANSACTION_PARTITION_VERIFICATION_ENABLE =
            TABLE.booleanOf("transaction.partition.verification.enable", true)
                    .clusterWide()
                    .low()
                    .doc(
                            "Whether the leader verifies that a partition has been added to the"
                                    + " transaction before it appends transactional records.");

    public static final Setting<Boolean> TRANSACTION_TWO_PHASE_COMMIT_ENABLE =
            TABLE.booleanOf("transaction.two.phase.commit.enable", false)
                    .low()
                    .doc(
                            "Whether producers may take part in an external two-phase commit."
                                    + " Such transactions have no timeout.");

    public static final Setting<Integer> ADD_PARTITIONS_TO_TXN_RETRY_BACKOFF_MS =
            TABLE.intOf("add.partitions.to.txn.retry.backoff.ms", 20)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .high()
                    .doc(
                            "The maximum backoff between a leader's attempts to add a partition"
                                    + " to a transaction.");

    public static final Setting<Integer> ADD_PARTITIONS_TO_TXN_RETRY_BACKOFF_MAX_MS =
            TABLE.intOf("add.partitions.to.txn.retry.backoff.max.ms", 100)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .high()
                    .doc(
                            "The total time for which a leader retries adding a partition to a"
                                    + " transaction.");

    private TransactionSettings() {}
}
