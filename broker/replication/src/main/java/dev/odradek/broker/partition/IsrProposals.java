package dev.odradek.broker.partition;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import java.util.List;
import java.util.function.Consumer;

/// Sends a leader's ISR change requests to the controller. Source: KIP-497.
@FunctionalInterface
public interface IsrProposals {
    /// Proposes an ISR change. Called on any thread, with no lock held, so the proposals of a
    /// partition may arrive out of order.
    ///
    /// @param onResult called once, on any thread, with the controller's response; it might not be
    ///   called if the partition has another proposal with a later partition epoch
    void propose(Proposal proposal, Consumer<Result> onResult);

    /// A proposed ISR.
    ///
    /// @param partitionEpoch the partition epoch on which the change is based
    /// @param handsOver whether every member has all records that this leader has acknowledged, or
    ///   will acknowledge while the proposal is pending
    record Proposal(
            Uuid topicId,
            int partition,
            int leaderEpoch,
            int partitionEpoch,
            List<Member> isr,
            boolean handsOver) {
        public Proposal {
            isr = List.copyOf(isr);
        }
    }

    /// @param brokerEpoch the broker epoch with which the replica was seen in sync; -1 if unknown
    ///   (KIP-903)
    record Member(int brokerId, long brokerEpoch) {}

    /// The controller's response to a proposal.
    ///
    /// @param isr the new ISR; like the epochs, valid only if there is no error
    record Result(ErrorCode error, int leaderEpoch, int partitionEpoch, List<Integer> isr) {
        public Result {
            isr = List.copyOf(isr);
        }
    }
}
