package dev.odradek.broker.simulation.planted;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.CodeEdit.replaceCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.LONG;
import static dev.odradek.sim.planted.PlantedBug.Tier.SEARCH;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.broker.simulation.invariant.AbortCauses;
import dev.odradek.broker.simulation.invariant.AbortIndexCheck;
import dev.odradek.broker.simulation.invariant.TransactionHistory;
import dev.odradek.broker.simulation.node.Timeline;
import dev.odradek.broker.simulation.workload.transaction.TransactionWorkload;
import dev.odradek.sim.planted.CodeEdit;
import dev.odradek.sim.planted.PlantedBug;
import java.util.List;

/// Bugs in transactions, for simulated clusters with transactional clients.
final class PlantedTransactionBugs {
    private static final String COORDINATOR = "groups.transaction.TransactionCoordinatorShard";
    private static final String PRODUCERS = "log.producer.ProducerStates";

    static final CodeEdit NO_WRITE_WAITS =
            dropCall("broker.coordinator.hanging.TransactionHolds", "delaysWrite", "delays");

    static final List<PlantedBug> IN_SHORT_RUNS =
            List.of(
                    bug(27, "LATE_RECORDS_TAKEN")
                            .describedAs("KAFKA-14402: late records open a new transaction")
                            .plantedBy(
                                    dropCall(
                                            PRODUCERS, "checkVerification", "verifiesTransactions"),
                                    dropCall(
                                            "broker.request.produce.TransactionVerifier$Verification",
                                            "onResults",
                                            "get",
                                            "java.util.Map"))
                            .foundBy(TransactionHistory.FENCED_WRITE_NOTHING, LONG),
                    bug(27, "REPLACED_PRODUCER_ADDS_PARTITIONS")
                            .describedAs(
                                    "KIP-890: a partition is added for a producer that was replaced")
                            .plantedBy(
                                    dropCall(
                                            "groups.transaction.AddPartitionsToTxn",
                                            "add",
                                            "producerEpoch"))
                            .foundBy(TransactionHistory.FENCED_WRITE_NOTHING, LONG),
                    bug(28, "EPOCH_STARTS_OVER")
                            .describedAs(
                                    "KAFKA-18660: the producer epoch is reset when a transaction ends")
                            .plantedBy(
                                    dropCall(
                                            "groups.transaction.TransactionMetadata",
                                            "prepared",
                                            "nextEpoch"),
                                    dropCall(
                                            "groups.transaction.Transactions",
                                            "put",
                                            "checkTransition"))
                            .foundBy(TransactionHistory.EPOCHS_MONOTONE, LONG),
                    bug(33, "MARKERS_SENT_ONCE")
                            .describedAs("KAFKA-16352: a rejected marker is not retried")
                            .plantedBy(
                                    dropCall(
                                            "groups.transaction.TransactionCompleter",
                                            "onMarkerResults",
                                            "schedule"))
                            .foundBy(TransactionWorkload.TRANSACTIONS_END, LONG),
                    bug(33, "PREPARED_TRANSACTIONS_FORGOTTEN")
                            .describedAs(
                                    "KAFKA-16352: a new coordinator does not complete prepared transactions")
                            .plantedBy(dropCall(COORDINATOR, "onLoaded", "whenCommitted"))
                            .foundBy(TransactionWorkload.TRANSACTIONS_END, LONG),
                    bug(34, "NO_TIMEOUT")
                            .describedAs("KAFKA-8803: transactions never time out")
                            .plantedBy(
                                    dropCall(
                                            "groups.transaction.AddPartitionsToTxn",
                                            "add",
                                            "scheduleTimeout"))
                            .foundBy(TransactionWorkload.TRANSACTIONS_END, LONG),
                    bug(34, "TIMEOUT_TOO_SHORT")
                            .describedAs("KAFKA-8803: a transaction is aborted before its timeout")
                            .plantedBy(
                                    replaceCall(
                                            "groups.transaction.ForcedAborts",
                                            "scheduleTimeout",
                                            "timeoutMs",
                                            "groups.transaction.PlantedTransactions#halfTimeoutMs"))
                            .foundBy(AbortCauses.NO_NEEDLESS_ABORT, LONG),
                    bug(34, "ABORTED_TRANSACTIONS_NOT_TOLD")
                            .describedAs(
                                    "KAFKA-7866: fetch responses omit the aborted transactions")
                            .plantedBy(
                                    dropCall(
                                            "broker.fetch.PartitionReader",
                                            "found",
                                            "abortedTransactions",
                                            "dev.odradek.wire.message.FetchResponse$PartitionData"))
                            .foundBy(TransactionHistory.ABORTED_UNREAD, LONG),
                    bug(34, "UNDECIDED_RECORDS_READ")
                            .describedAs(
                                    "KAFKA-7866: the last stable offset advances past open transactions")
                            .plantedBy(
                                    replaceCall(
                                            "log.LogState",
                                            "updateFirstUnstableOffset",
                                            "firstUnstableOffset",
                                            "log.PlantedLog#noneUnstable"))
                            .foundBy(TransactionHistory.ABORTED_UNREAD, LONG),
                    bug(36, "DECIDED_OFFSETS_NOT_LOADED")
                            .describedAs(
                                    "AutoMQ #437: a new coordinator loses offsets committed in transactions")
                            .plantedBy(
                                    dropCall(
                                            "broker.coordinator.ShardLoader",
                                            "replayMarker",
                                            "replayMarker"))
                            .foundBy(Timeline.PROGRESS, LONG),
                    bug(27, "UNSTABLE_OFFSETS_READ")
                            .describedAs(
                                    "KIP-447: OffsetFetch returns an offset that a pending transaction changes")
                            .plantedBy(
                                    dropCall("groups.offsets.OffsetFetch", "fetchRequested", "has"))
                            .foundBy(TransactionHistory.OFFSETS_MATCH_OUTPUT, LONG));

    static final List<PlantedBug> IN_LONG_RUNS =
            List.of(
                    bug(117, "ABORT_INDEX_ENDS_EARLY")
                            .describedAs(
                                    "A follower's index entry takes its last stable offset from a transaction after the marker")
                            .plantedBy(
                                    replaceCall(
                                            "log.LogAppender",
                                            "completeTransactions",
                                            "indexEntry",
                                            "log.PlantedLog#firstOfAnotherProducer"),
                                    replaceCall(
                                            "log.index.TransactionIndex",
                                            "entryAt",
                                            "min",
                                            "log.PlantedLog#storedOffset"))
                            .foundBy(AbortIndexCheck.INDEX_MATCHES_MARKERS, 53, LONG),
                    bug(33, "MARKERS_COUNTED_THOUGH_REFUSED")
                            .describedAs(
                                    "KAFKA-10080: a transaction is completed without its markers")
                            .plantedBy(
                                    replaceCall(
                                            "groups.transaction.TransactionCompleter",
                                            "onMarkerResults",
                                            "isSettled",
                                            "groups.transaction.PlantedTransactions#hasResponse"),
                                    NO_WRITE_WAITS)
                            .foundBy(TransactionHistory.ABORTED_UNREAD, 36, LONG),
                    bug(34, "TIMEOUTS_FORGOTTEN")
                            .describedAs(
                                    "KAFKA-8803: a new coordinator does not time out open transactions")
                            .plantedBy(dropCall(COORDINATOR, "onLoaded", "scheduleTimeout"))
                            .foundBy(TransactionWorkload.TRANSACTIONS_END, 39, SEARCH));

    static final List<PlantedBug> UNDER_CHURN =
            List.of(
                    bug(27, "REPLACED_PRODUCER_ENDS_A_TRANSACTION")
                            .describedAs(
                                    "KIP-890: a producer that was replaced ends the transaction of the next one")
                            .plantedBy(
                                    dropCall(
                                            "groups.transaction.EndTxn",
                                            "endInSameEpoch",
                                            "producerEpoch"))
                            .foundBy(TransactionHistory.FENCED_WRITE_NOTHING, 11, LONG),
                    bug(34, "FAILOVER_ABORTS_TRANSACTIONS")
                            .describedAs(
                                    "KAFKA-8803: a new coordinator takes all open transactions for timed out")
                            .plantedBy(
                                    replaceCall(
                                            COORDINATOR,
                                            "onLoaded",
                                            "scheduleTimeout",
                                            "groups.transaction.PlantedTransactions#timeOutAtOnce"))
                            .foundBy(AbortCauses.NO_NEEDLESS_ABORT, 2, LONG),
                    bug(33, "MARKERS_BEFORE_THE_DECISION_IS_SAFE")
                            .describedAs(
                                    "KAFKA-10080: markers are written before the decision is replicated")
                            .plantedBy(
                                    replaceCall(
                                            "groups.transaction.TransactionCompleter",
                                            "prepare",
                                            "whenCommitted",
                                            "groups.transaction.PlantedTransactions#skipCommitWait"))
                            .foundBy(TransactionHistory.OFFSETS_MATCH_OUTPUT, 462, SEARCH));

    private PlantedTransactionBugs() {}
}
