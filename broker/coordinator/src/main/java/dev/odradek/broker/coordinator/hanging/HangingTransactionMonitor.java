package dev.odradek.broker.coordinator.hanging;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.client.BrokerClient;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.table.LogSettings;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.config.table.SecuritySettings;
import dev.odradek.broker.config.table.TransactionSettings;
import dev.odradek.broker.coordinator.MarkerAppender;
import dev.odradek.broker.coordinator.MarkerSender;
import dev.odradek.broker.coordinator.TransactionEnd;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodeProblem;
import dev.odradek.broker.node.NodeReport;
import dev.odradek.broker.partition.Leadership.Leading;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.log.ActiveProducer;
import dev.odradek.log.LogOffsets;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the partitions whose last stable offset does not advance, and starts a [Resolution] that
/// tries to end their open transactions. Those that it cannot end are reported to the operator.
///
/// Long transactions are normal, so an open transaction is first checked after a delay. It is
/// checked at once if it began under an earlier leader, as every transaction that has survived a
/// power failure did, or if [TransactionHolds] is delaying a produce request or marker because of
/// it.
@OwnedBy("its queue")
public final class HangingTransactionMonitor {
    private static final Logger log = LoggerFactory.getLogger(HangingTransactionMonitor.class);
    private static final BugLog bugs = new BugLog(log);
    private static final long INTERVAL_MS_MIN = 1_000;
    private static final long RECHECK_MS_MAX = 60_000;
    private static final int TRANSACTIONS_MAX = 1_000;

    /// A period in which an open transaction keeps a partition's last stable offset at one value
    /// below the high watermark.
    private static final class Stall {
        final long offset;
        final long highWatermark;
        final long sinceMs;
        long dueMs;
        // The number of consecutive failures to determine whether a transaction that blocks the
        // last stable offset was committed or aborted.
        int unresolvedChecks;

        Stall(LogOffsets offsets, long sinceMs, long dueMs) {
            this.offset = offsets.lastStableOffset();
            this.highWatermark = offsets.highWatermark();
            this.sinceMs = sinceMs;
            this.dueMs = dueMs;
        }

        /// Whether to report the transaction that blocks the last stable offset to the operator.
        /// Two attempts in a row to resolve it must have failed, because one can fail while the
        /// coordinator moves to another broker.
        boolean needsOperator() {
            return unresolvedChecks > 1;
        }
    }

    private final NodeContext node;
    private final Partitions partitions;
    private final ClusterInquiry inquiry;
    private final CheckQueue checks;
    private final MarkerAppender markers;
    private final MarkerSender sender;
    private final TransactionHolds holds;
    private final RateLimitedLog reports = RateLimitedLog.forFailures(log);
    private final long startMs;
    private final long intervalMs;
    private final long timeoutMsMax;
    private Map<TopicPartition, Stall> stalls = Map.of();
    private boolean isRequestQueued;

    /// The last stable offset of each partition with a hanging transaction that only an operator
    /// can end.
    private volatile Map<TopicPartition, Long> hanging = Map.of();

    /// @param statePartitions maps a transactional ID to its partition of `__transaction_state`
    public HangingTransactionMonitor(
            NodeContext node,
            Partitions partitions,
            TaskQueue queue,
            MarkerAppender markers,
            MarkerSender sender,
            TransactionHolds holds,
            ToIntFunction<String> statePartitions) {
        BrokerConfig config = node.config();
        this.node = node;
        this.partitions = partitions;
        this.inquiry =
                new ClusterInquiry(
                        BrokerClient.of(
                                node,
                                ChannelNames.REPAIR,
                                config.get(NodeSettings.REQUEST_TIMEOUT_MS)),
                        queue,
                        statePartitions);
        this.checks = new CheckQueue(queue, bugs);
        this.markers = markers;
        this.sender = sender;
        this.holds = holds;
        this.startMs = node.clock().wallMs();
        this.intervalMs =
                Math.max(
                        INTERVAL_MS_MIN,
                        config.get(
                                TransactionSettings
                                        .TRANSACTION_ABORT_TIMED_OUT_TRANSACTION_CLEANUP_INTERVAL_MS));
        this.timeoutMsMax = config.get(TransactionSettings.TRANSACTION_MAX_TIMEOUT_MS);
    }

    public void start() {
        Runnable wake = () -> inquiry.queue().tryExecute(this::enqueueRequested);
        holds.onRequest(wake);
        if (!holds.requested().isEmpty()) {
            wake.run();
        }
        holds.observeBrokers();
        checks.repeat(intervalMs, this::checkStalls);
    }

    /// Queues a check of the open transactions for which [TransactionHolds] is delaying requests,
    /// unless one is already queued. That check covers all that are requested before it begins.
    private void enqueueRequested() {
        if (!isRequestQueued) {
            isRequestQueued = true;
            checks.enqueue(this::checkRequested);
        }
    }

    /// Returns the number of partitions with a hanging transaction that only an operator can end.
    /// Thread-safe.
    public long partitionCount() {
        return hanging.size();
    }

    /// Adds a problem to the node's report for each partition with a hanging transaction that only
    /// an operator can end, unless that transaction has ended since the last check. Thread-safe.
    public void addTo(NodeReport.Builder report) {
        hanging.forEach((id, offset) -> {
            if (partitions.get(id) instanceof Partition partition
                    && partition.log().offsets().lastStableOffset() == offset) {
                report.add(NodeProblem.of(NodeProblem.Kind.TRANSACTION_HANGING, id, offset));
            }
        });
    }

    private CompletableFuture<Void> checkStalls() {
        long nowMs = node.clock().monotonicMs();
        holds.removeEnded();
        updateStalls(nowMs);
        List<OpenTransaction> due = takeDue(nowMs);
        return resolve(due).thenAccept(result -> onChecked(due, result));
    }

    private CompletableFuture<Void> checkRequested() {
        isRequestQueued = false;
        List<OpenTransaction> requested = holds.requested();
        return resolve(requested)
                .thenAccept(result -> {
                    for (OpenTransaction each : requested) {
                        holds.onChecked(
                                each,
                                result.unresolved().containsKey(each)
                                        && !result.failed().contains(each));
                    }
                });
    }

    /// Checks open transactions, and then checks those again whose producers the first pass has
    /// fenced. A producer may commit until it is fenced, so only the second pass can abort its
    /// transaction.
    private CompletableFuture<Resolution.Result> resolve(List<OpenTransaction> transactions) {
        return resolveOnce(transactions)
                .thenCompose(result -> resolveOnce(result.fenced()).thenApply(_ -> result));
    }

    private CompletableFuture<Resolution.Result> resolveOnce(List<OpenTransaction> transactions) {
        if (transactions.isEmpty()) {
            return CompletableFuture.completedFuture(new Resolution.Result());
        }
        BrokerConfig config = node.live().current();
        var limits =
                new Resolution.Limits(
                        timeoutMsMax,
                        !config.get(SecuritySettings.AUTHORIZER_CLASS_NAME).isEmpty(),
                        config.get(LogSettings.PRODUCER_ID_EXPIRATION_MS),
                        startMs,
                        node.clock().wallMs());
        return new Resolution(inquiry, holds, this::writeMarker, sender, limits, transactions)
                .run()
                .exceptionally(bug -> {
                    bugs.report("checking open transactions", bug);
                    return new Resolution.Result(Map.of(), Set.copyOf(transactions), List.of());
                });
    }

    private void writeMarker(OpenTransaction open, TransactionEnd end) {
        TaskQueue loop = node.peers().loopFor(end.producerId());
        loop.tryExecute(() ->
                markers.appendResolved(loop, end, open.partition(), error -> holds.onMarked(open)));
    }

    private void updateStalls(long nowMs) {
        var current = new TreeMap<TopicPartition, Stall>();
        for (Partition partition : partitions.all()) {
            LogOffsets offsets = partition.log().offsets();
            // Mirrored partitions are skipped, because the coordinators of their transactions are
            // in the source cluster.
            if (offsets.lastStableOffset() < offsets.highWatermark()
                    && partition.mirror() == null
                    && partition.leadership() instanceof Leading leading) {
                Stall stall = stalls.get(partition.topicPartition());
                if (stall == null || stall.offset != offsets.lastStableOffset()) {
                    boolean isInherited = offsets.lastStableOffset() < leading.startOffset();
                    stall =
                            new Stall(
                                    offsets,
                                    nowMs,
                                    nowMs
                                            + (isInherited
                                                    ? 0
                                                    : Math.min(timeoutMsMax, RECHECK_MS_MAX)));
                }
                current.put(partition.topicPartition(), stall);
            }
        }
        stalls = current;
    }

    private List<OpenTransaction> takeDue(long nowMs) {
        var due = new ArrayList<OpenTransaction>();
        var oldestFirst =
                stalls.entrySet().stream()
                        .sorted(Comparator.comparingLong(each -> each.getValue().dueMs))
                        .toList();
        for (var each : oldestFirst) {
            Stall stall = each.getValue();
            if (stall.dueMs <= nowMs
                    && due.size() < TRANSACTIONS_MAX
                    && partitions.get(each.getKey()) instanceof Partition partition) {
                long openMs = nowMs - stall.sinceMs;
                stall.dueMs =
                        nowMs
                                + (stall.needsOperator()
                                        ? openMs / 2
                                        : Math.min(openMs / 4, RECHECK_MS_MAX));

                for (ActiveProducer producer : partition.log().activeProducers()) {
                    long firstOffset = producer.transactionFirstOffset();
                    if (firstOffset >= 0 && firstOffset < stall.highWatermark) {
                        due.add(
                                new OpenTransaction(
                                        partition,
                                        producer,
                                        openMs,
                                        holds.isAwaited(partition, producer.producerId())));
                    }
                }
            }
        }
        return due;
    }

    private void onChecked(List<OpenTransaction> checked, Resolution.Result result) {
        holds.observeBrokers();
        var unresolved = new LinkedHashMap<>(result.unresolved());
        unresolved.keySet().removeIf(open -> !open.isStillOpen());
        Set<Stall> stuck = stallsOf(unresolved.keySet());
        for (Stall stall : stallsOf(checked)) {
            if (stuck.contains(stall)) {
                stall.unresolvedChecks++;
            } else if (result.failed().isEmpty()) {
                stall.unresolvedChecks = 0;
            }
        }
        unresolved.forEach((open, reason) -> {
            if (stallOf(open).needsOperator()) {
                reports.error(
                        open.toString(),
                        () -> describe(open, reason, result.failed().contains(open)));
            }
        });
        hanging =
                stalls.entrySet().stream()
                        .filter(each -> each.getValue().needsOperator())
                        .collect(
                                Collectors.toMap(
                                        Map.Entry::getKey, each -> each.getValue().offset));
    }

    private Set<Stall> stallsOf(Collection<OpenTransaction> transactions) {
        return transactions.stream().map(this::stallOf).collect(Collectors.toSet());
    }

    private Stall stallOf(OpenTransaction open) {
        return Objects.requireNonNull(stalls.get(open.partition().topicPartition()));
    }

    private String describe(OpenTransaction open, String reason, boolean hasFailed) {
        String advice =
                hasFailed
                        ? "Correct this failure, and the broker checks the transaction again"
                        : "Compare its records with those in the producer's other partitions";
        TopicPartition id = open.partition().topicPartition();
        return "The %s is hanging, and its outcome is unknown: %s. Consumers with read_committed wait there, and so does the producer's next transaction. %s. An abort splits the transaction if it was committed elsewhere. If it was not, or the application can write these records again, run: kafka-transactions.sh --bootstrap-server %s abort --topic %s --partition %d --start-offset %d"
                .formatted(
                        open,
                        reason,
                        advice,
                        node.addressForTools(),
                        id.topic(),
                        id.partition(),
                        open.producer().transactionFirstOffset());
    }
}
