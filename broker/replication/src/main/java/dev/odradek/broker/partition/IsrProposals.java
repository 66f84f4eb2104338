package dev.odradek.broker.partition;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import java.util.List;
import java.util.function.Consumer;

/// Where a leader asks the controller for another set of in-sync replicas. Source: KIP-497.
@FunctionalInterface
public interface IsrProposals {
    /// Asks; from any thread, with no lock held.
    ///
    /// @param decided told once, by any thread, what the controller said
    void propose(Proposal proposal, Consumer<Answer> decided);

    /// Another set of in-sync replicas.
    ///
    /// @param partitionEpoch the state of the partition that it is a change of
    record Proposal(
            Uuid topicId, int partition, int leaderEpoch, int partitionEpoch, List<Member> isr) {
        public Proposal {
            isr = List.copyOf(isr);
        }
    }

    /// @param brokerEpoch of the incarnation that was seen in sync; -1 when that is not known
    ///   (KIP-903)
    record Member(int brokerId, long brokerEpoch) {}

    /// What the controller made of it.
    ///
    /// @param isr and the epochs count when there is no error
    record Answer(ErrorCode error, int leaderEpoch, int partitionEpoch, List<Integer> isr) {
        public Answer {
            isr = List.copyOf(isr);
        }

        public static Answer failed(ErrorCode error) {
            return new Answer(error, -1, -1, List.of());
        }
    }
}
