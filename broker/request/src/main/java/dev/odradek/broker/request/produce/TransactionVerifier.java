package dev.odradek.broker.request.produce;

import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.config.table.TransactionSettings;
import dev.odradek.broker.coordinator.AddPartitionsToTxnSender;
import dev.odradek.broker.coordinator.ClientTransaction;
import dev.odradek.broker.partition.Partition;
import dev.odradek.log.producer.ProducerRefusal;
import dev.odradek.log.producer.VerificationStart;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Has the first write of a transaction to a partition agreed with the transaction's coordinator,
/// so that nothing lands in a transaction that has ended, or in none. Nobody waits for the answer:
/// the log gives out a guard before the question, and takes it with the append as long as the
/// transaction has not ended meanwhile.
///
/// Source: Kafka 4.3.1 ReplicaManager.maybeSendPartitionsToTransactionCoordinator; KIP-890.
public final class TransactionVerifier {
    private static final Logger log =
            LoggerFactory.getLogger("dev.odradek.broker.request.TransactionVerifier");
    private static final VerificationStart NOT_NEEDED = new VerificationStart.NotNeeded();
    private static final long NANOS_PER_MS = 1_000_000;

    /// Most transactions end within a few milliseconds.
    private static final long FIRST_PAUSE_MS = 1;

    private final AddPartitionsToTxnSender coordinators;
    private final Clock clock;
    private final Supplier<BrokerConfig> config;

    /// @param config the settings as they are now
    public TransactionVerifier(
            AddPartitionsToTxnSender coordinators, Clock clock, Supplier<BrokerConfig> config) {
        this.coordinators = coordinators;
        this.clock = clock;
        this.config = config;
    }

    /// Verifies what a client is about to write. Called on `loop`.
    ///
    /// @param firstSequences of what it writes to each partition; -1 where sequences do not count
    /// @param onVerified told once, on `loop`, of each partition: what to show with the append, or
    ///   why there must be none; at once when nobody has to be asked
    public void verify(
            ClientTransaction transaction,
            Map<Partition, Integer> firstSequences,
            TaskQueue loop,
            Consumer<Map<Partition, VerificationStart>> onVerified) {
        BrokerConfig now = config.get();
        if (!transaction.hasPartitionsAdded()
                && !now.get(TransactionSettings.TRANSACTION_PARTITION_VERIFICATION_ENABLE)) {
            var unverified = new LinkedHashMap<Partition, VerificationStart>();
            firstSequences.keySet().forEach(partition -> unverified.put(partition, NOT_NEEDED));
            onVerified.accept(unverified);
            return;
        }
        long patienceMs =
                Math.min(
                        now.get(TransactionSettings.ADD_PARTITIONS_TO_TXN_RETRY_BACKOFF_MAX_MS),
                        now.get(NodeSettings.REQUEST_TIMEOUT_MS));
        new Verification(
                        transaction,
                        firstSequences,
                        loop,
                        onVerified,
                        new ExponentialBackoff(
                                FIRST_PAUSE_MS,
                                now.get(
                                        TransactionSettings
                                                .ADD_PARTITIONS_TO_TXN_RETRY_BACKOFF_MS)),
                        clock.nanoTime() + patienceMs * NANOS_PER_MS)
                .begin();
    }

    /// @param untilNanos when the client is told that its last transaction has not ended yet
    private final class Verification {
        private final ClientTransaction transaction;
        private final Map<Partition, Integer> firstSequences;
        private final TaskQueue loop;
        private final Consumer<Map<Partition, VerificationStart>> onVerified;
        private final ExponentialBackoff backoff;
        private final long untilNanos;

        Verification(
                ClientTransaction transaction,
                Map<Partition, Integer> firstSequences,
                TaskQueue loop,
                Consumer<Map<Partition, VerificationStart>> onVerified,
                ExponentialBackoff backoff,
                long untilNanos) {
            this.transaction = transaction;
            this.firstSequences = firstSequences;
            this.loop = loop;
            this.onVerified = onVerified;
            this.backoff = backoff;
            this.untilNanos = untilNanos;
        }

        void begin() {
            var starts = new LinkedHashMap<Partition, VerificationStart>();
            var asked = new ArrayList<TopicPartition>();
            firstSequences.forEach((partition, sequence) -> {
                VerificationStart start =
                        partition.startVerification(
                                transaction.producerId(),
                                transaction.producerEpoch(),
                                sequence,
                                transaction.hasPartitionsAdded());
                starts.put(partition, start);
                if (start instanceof VerificationStart.Asked) {
                    asked.add(partition.topicPartition());
                }
            });
            if (asked.isEmpty()) {
                onVerified.accept(starts);
            } else {
                coordinators.ask(
                        transaction, asked, errors -> onLoop(() -> answered(starts, errors)));
            }
        }

        private void onLoop(Runnable task) {
            if (!loop.tryExecute(task)) {
                log.debug("The client's connection has ended with its loop");
            }
        }

        private void answered(
                Map<Partition, VerificationStart> starts, Map<TopicPartition, ErrorCode> errors) {
            // The last transaction is about to end: soon enough to wait for it here.
            if (transaction.hasPartitionsAdded()
                    && errors.containsValue(ErrorCode.CONCURRENT_TRANSACTIONS)
                    && clock.nanoTime() - untilNanos < 0) {
                loop.schedule(backoff.onFailure(), this::begin);
                return;
            }
            starts.replaceAll((partition, start) -> {
                ErrorCode error = errors.get(partition.topicPartition());
                return error == null
                        ? start
                        : new VerificationStart.Refused(
                                new ProducerRefusal(
                                        error, "the transaction's coordinator says " + error));
            });
            onVerified.accept(starts);
        }
    }
}
