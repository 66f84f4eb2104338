package dev.odradek.broker.simulation.workload.tier;

import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.log.ActiveProducer;
import dev.odradek.log.PartitionLog;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Compares the leader epochs and the producers of a replica with the committed log. A replica that
/// was rebuilt from the remote tier never saw the records that this state stems from.
public final class ReplicaStateCheck {
    public static final NamedInvariant EPOCHS_MATCH = NamedInvariant.of("RebuiltEpochsMatch");
    public static final NamedInvariant PRODUCERS_MATCH = NamedInvariant.of("RebuiltProducersMatch");

    private ReplicaStateCheck() {}

    /// @param log a log whose records are all committed, and that is not being written
    static void check(ClusterNode node, PartitionLog log, ObservedPartition partition) {
        long from = Math.max(partition.retainedFrom(), log.logStartOffset());
        Map<Long, CommittedLog.Batch> lastBatches = new TreeMap<>();
        for (CommittedLog.Batch batch : partition.committed.between(from, log.logEndOffset())) {
            ViolationException.check(
                    log.epochs().epochForOffset(batch.nextOffset - 1) == batch.epoch,
                    EPOCHS_MATCH,
                    "%s has %s for %s, which contradicts %s",
                    node,
                    log.epochs(),
                    log,
                    batch);
            if (batch.producerId >= 0) {
                lastBatches.put(batch.producerId, batch);
            }
        }
        List<ActiveProducer> producers = log.activeProducers();
        for (CommittedLog.Batch last : lastBatches.values()) {
            ViolationException.check(
                    producers.stream().anyMatch(producer -> endsWith(producer, last, from)),
                    PRODUCERS_MATCH,
                    "%s has %s for %s, which does not reflect %s",
                    node,
                    producers,
                    log,
                    last);
        }
    }

    private static boolean endsWith(ActiveProducer producer, CommittedLog.Batch last, long from) {
        boolean isSameTransaction =
                Exemption.TRANSACTION_START_EXPIRED.appliesIf(
                                last.transactionFirstOffset >= 0
                                        && last.transactionFirstOffset < from)
                        ? producer.transactionFirstOffset() >= 0
                        : producer.transactionFirstOffset() == last.transactionFirstOffset;
        return producer.producerId() == last.producerId
                && producer.epoch() == last.producerEpoch
                && isSameTransaction
                && (last.status == CommittedLog.Status.MARKER
                        || producer.lastSequence() == last.lastSequence);
    }
}
