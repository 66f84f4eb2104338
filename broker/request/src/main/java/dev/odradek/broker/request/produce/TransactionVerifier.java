package dev.odradek.broker.request.produce;

import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.config.table.TransactionSettings;
import dev.odradek.broker.coordinator.AddPartitionsToTxnSender;
import dev.odradek.broker.coordinator.ClientTransaction;
import dev.odradek.broker.coordinator.TransactionGate;
import dev.odradek.broker.coordinator.TransactionSupport;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.partition.Partition;
import dev.odradek.log.producer.ProducerStateError;
import dev.odradek.log.producer.VerificationStart;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Verifies a transaction's first write to a partition with the transaction coordinator, so that no
/// records are written to a completed or nonexistent transaction. No thread blocks on the
/// coordinator's response. Instead, the log issues a verification guard before the request is sent,
/// and the append later presents that guard. The log accepts the guard only if the transaction has
/// not ended in the meantime.
///
/// Source: Kafka 4.3.1 ReplicaManager.maybeSendPartitionsToTransactionCoordinator; KIP-890.
public final class TransactionVerifier {
    private static final Logger log = LoggerFactory.getLogger(TransactionVerifier.class);
    private static final VerificationStart NOT_NEEDED = new VerificationStart.NotNeeded();

    /// The first retry is quick because most transactions complete within a few milliseconds.
    private static final long INITIAL_BACKOFF_MS = 1;

    /// A write waits this long at the [TransactionGate] before its client has to retry.
    private static final long GATE_WAIT_MS = 1_000;

    private static final long GATE_POLL_MS = 20;

    private static final VerificationStart UNRESOLVED =
            new VerificationStart.Rejected(
                    new ProducerStateError(
                            ErrorCode.NOT_ENOUGH_REPLICAS,
                            "an earlier transaction of the producer is still open in this partition; see the leader's log if this persists"));

    private final AddPartitionsToTxnSender coordinators;
    private final TransactionGate gate;
    private final Clock clock;
    private final Supplier<BrokerConfig> config;

    /// @param config supplies the current broker config
    public TransactionVerifier(
            AddPartitionsToTxnSender coordinators,
            TransactionGate gate,
            Clock clock,
            Supplier<BrokerConfig> config) {
        this.coordinators = coordinators;
        this.gate = gate;
        this.clock = clock;
        this.config = config;
    }

    /// Verifies the partitions that a client is about to write to. Called on the event loop of
    /// `connection`.
    ///
    /// @param firstSequences the first sequence number for each partition, or -1 where sequence
    ///   numbers do not apply
    /// @param onVerified called once, on that loop, with each partition's verification guard or the
    ///   error that prevents the append; called immediately if no request to the coordinator is
    ///   needed
    public void verify(
            ClientTransaction transaction,
            Map<Partition, Integer> firstSequences,
            ConnectionState connection,
            Consumer<Map<Partition, VerificationStart>> onVerified) {
        BrokerConfig now = config.get();
        long retryTimeoutMs =
                Math.min(
                        now.get(TransactionSettings.ADD_PARTITIONS_TO_TXN_RETRY_BACKOFF_MAX_MS),
                        now.get(NodeSettings.REQUEST_TIMEOUT_MS));
        var watch = new DoubtWatch(connection, firstSequences.keySet());
        new Verification(
                        transaction,
                        firstSequences,
                        connection.loop(),
                        starts -> {
                            watch.end();
                            onVerified.accept(starts);
                        },
                        new ExponentialBackoff(
                                INITIAL_BACKOFF_MS,
                                now.get(
                                        TransactionSettings
                                                .ADD_PARTITIONS_TO_TXN_RETRY_BACKOFF_MS)),
                        clock.monotonicMs() + retryTimeoutMs)
                .begin();
        watch.begin();
    }

    /// The verification of one request. CONCURRENT_TRANSACTIONS is retried until `untilMs`, and
    /// then returned to the client. A local coordinator holds the request for the same time,
    /// counted in whole milliseconds. A finer deadline could outlast that wait, and start a second
    /// one.
    private final class Verification {
        private final ClientTransaction transaction;
        private final Map<Partition, Integer> firstSequences;
        private final TaskQueue loop;
        private final Consumer<Map<Partition, VerificationStart>> onVerified;
        private final ExponentialBackoff backoff;
        private final long untilMs;
        private long gateWaitMs;
        private boolean wasDelayed;

        Verification(
                ClientTransaction transaction,
                Map<Partition, Integer> firstSequences,
                TaskQueue loop,
                Consumer<Map<Partition, VerificationStart>> onVerified,
                ExponentialBackoff backoff,
                long untilMs) {
            this.transaction = transaction;
            this.firstSequences = firstSequences;
            this.loop = loop;
            this.onVerified = onVerified;
            this.backoff = backoff;
            this.untilMs = untilMs;
        }

        void begin() {
            var starts = new LinkedHashMap<Partition, VerificationStart>();
            if (!transaction.brokerAddsPartitions()
                    && !config.get()
                            .get(TransactionSettings.TRANSACTION_PARTITION_VERIFICATION_ENABLE)) {
                firstSequences.keySet().forEach(partition -> starts.put(partition, NOT_NEEDED));
                passGate(starts);
                return;
            }
            var toConfirm = new ArrayList<Partition>();
            var toVerify = new ArrayList<TopicPartition>();
            firstSequences.forEach((partition, sequence) -> {
                VerificationStart start =
                        partition.startVerification(
                                transaction.producerId(),
                                transaction.producerEpoch(),
                                sequence,
                                transaction.brokerAddsPartitions());
                starts.put(partition, start);
                if (start instanceof VerificationStart.Required) {
                    toVerify.add(partition.topicPartition());
                } else if (gate.needsConfirmation(partition, transaction)) {
                    toConfirm.add(partition);
                }
            });
            if (!toConfirm.isEmpty()) {
                confirm(toConfirm, starts);
            } else if (toVerify.isEmpty()) {
                passGate(starts);
            } else {
                coordinators.submit(
                        transaction, toVerify, errors -> onLoop(() -> onResults(starts, errors)));
            }
        }

        /// Checks that the coordinator lists the partitions, without adding them. If it does not,
        /// the client must abort, which takes it to the next epoch.
        private void confirm(List<Partition> partitions, Map<Partition, VerificationStart> starts) {
            var query =
                    new ClientTransaction(
                            transaction.transactionalId(),
                            transaction.producerId(),
                            transaction.producerEpoch(),
                            TransactionSupport.SUPPORTS_ABORTABLE);
            coordinators.submit(
                    query,
                    partitions.stream().map(Partition::topicPartition).toList(),
                    errors -> onLoop(() -> onConfirmation(partitions, starts, errors)));
        }

        private void onConfirmation(
                List<Partition> partitions,
                Map<Partition, VerificationStart> starts,
                Map<TopicPartition, ErrorCode> errors) {
            for (Partition partition : partitions) {
                if (errors.get(partition.topicPartition()) instanceof ErrorCode error) {
                    starts.replaceAll((_, _) -> rejected(error));
                    onVerified.accept(starts);
                    return;
                }
            }
            partitions.forEach(each -> gate.confirm(each, transaction));
            begin();
        }

        /// Completes the verification once no partition has another transaction of the producer
        /// open.
        private void passGate(Map<Partition, VerificationStart> starts) {
            starts.replaceAll((partition, start) ->
                    !(start instanceof VerificationStart.Rejected)
                                    && gate.delaysWrite(partition, transaction)
                            ? UNRESOLVED
                            : start);
            if (starts.containsValue(UNRESOLVED) && gateWaitMs < GATE_WAIT_MS) {
                gateWaitMs += GATE_POLL_MS;
                wasDelayed = true;
                loop.schedule(GATE_POLL_MS, this::begin);
            } else if (wasDelayed) {
                // The marker of that transaction may have invalidated the guards.
                wasDelayed = false;
                begin();
            } else {
                onVerified.accept(starts);
            }
        }

        private static VerificationStart rejected(ErrorCode error) {
            return new VerificationStart.Rejected(
                    new ProducerStateError(error, "the transaction coordinator returned " + error));
        }

        private void onLoop(Runnable task) {
            if (!loop.tryExecute(task)) {
                log.debug(
                        "Dropped a transaction verification result because the connection's"
                                + " event loop has shut down");
            }
        }

        private void onResults(
                Map<Partition, VerificationStart> starts, Map<TopicPartition, ErrorCode> errors) {
            // The previous transaction is about to complete, so retry here instead of failing the
            // request.
            if (transaction.brokerAddsPartitions()
                    && errors.containsValue(ErrorCode.CONCURRENT_TRANSACTIONS)
                    && clock.monotonicMs() < untilMs) {
                loop.schedule(backoff.onFailure(), this::begin);
                return;
            }
            starts.replaceAll((partition, start) -> {
                ErrorCode error = errors.get(partition.topicPartition());
                return error == null ? start : rejected(error);
            });
            passGate(starts);
        }
    }
}
