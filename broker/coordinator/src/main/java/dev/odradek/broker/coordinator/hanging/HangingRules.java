package dev.odradek.broker.coordinator.hanging;

import dev.odradek.broker.coordinator.hanging.CoordinatorView.Phase;
import dev.odradek.log.ActiveProducer;
import dev.odradek.wire.TopicPartition;
import java.util.Collection;
import java.util.List;

/// Decides about a transaction that stays open in a partition. It is aborted only if no log has a
/// trace of its end, and is never committed. The first row that applies decides.
///
/// | the coordinator has | verdict |
/// | --- | --- |
/// | a transaction in progress with this partition | known |
/// | a later producer epoch | unknown outcome |
/// | another transaction in progress, or a timeout that has not passed | pending |
/// | completed a transaction that may have had this epoch | unknown outcome |
/// | anything else | forgotten |
///
/// The coordinator may have forgotten a commit too, so [#mayHaveEnded] then looks for its markers.
///
/// An automatic commit would be unsafe: a coordinator that has lost records reuses producer epochs,
/// so its state may belong to another transaction. A transaction that has lost only its commit
/// marker therefore needs an operator, who can only abort it.
final class HangingRules {
    private HangingRules() {}

    enum Verdict {
        /// The coordinator will end it.
        KNOWN,
        PENDING,
        FORGOTTEN,
        UNKNOWN_OUTCOME
    }

    /// @param epoch the producer's epoch in the partition
    /// @param openMs a lower bound of the transaction's age
    static Verdict decide(
            TopicPartition partition, short epoch, long openMs, CoordinatorView view) {
        if (view.phase() == Phase.IN_PROGRESS && view.partitions().contains(partition)) {
            return Verdict.KNOWN;
        }
        if (view.epoch() > epoch) {
            return Verdict.UNKNOWN_OUTCOME;
        }
        if (view.phase() == Phase.IN_PROGRESS || openMs < view.timeoutMs()) {
            return Verdict.PENDING;
        }
        return view.phase() == Phase.COMPLETE && view.epoch() == epoch && !view.bumpsEpochs()
                ? Verdict.UNKNOWN_OUTCOME
                : Verdict.FORGOTTEN;
    }

    /// Whether any partition may have a marker of the transaction that is open in `epoch`.
    ///
    /// @param states the producer's state in every partition of the cluster that has one
    static boolean mayHaveEnded(
            short epoch, boolean bumpsEpochs, Collection<ActiveProducer> states) {
        List<ActiveProducer> current =
                states.stream().filter(each -> each.epoch() == epoch).toList();
        // Without epoch bumps, nothing tells the marker of this transaction from an earlier one.
        boolean mayShareEpoch =
                !bumpsEpochs
                        && current.size() > 1
                        && current.stream().anyMatch(each -> each.coordinatorEpoch() >= 0);
        return mayShareEpoch
                || states.stream().anyMatch(each -> each.epoch() > epoch)
                || current.stream()
                        .anyMatch(each ->
                                each.transactionFirstOffset() < 0 && each.lastSequence() >= 0);
    }
}
