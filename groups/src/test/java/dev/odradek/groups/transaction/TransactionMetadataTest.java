package dev.odradek.groups.transaction;

import static dev.odradek.groups.transaction.TransactionMetadata.EPOCH_BUMP_SINCE;
import static dev.odradek.groups.transaction.TransactionMetadata.NO_EPOCH;
import static dev.odradek.groups.transaction.TransactionMetadata.NO_PRODUCER_ID;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.TopicPartition;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The transitions that only a bug would attempt. The shard's tests make all others.
class TransactionMetadataTest {
    private final TransactionMetadata idle = idle(7, 5);
    private final TransactionMetadata open = open(idle, "a");

    private static TransactionMetadata idle(long producerId, int epoch) {
        return TransactionMetadata.unused(producerId)
                .initialized((short) epoch, NO_EPOCH, 1_000, 0);
    }

    private static TransactionMetadata open(TransactionMetadata before, String topic) {
        return before.withPartitions(List.of(new TopicPartition(topic, 0)), EPOCH_BUMP_SINCE, 0);
    }

    private static TransactionMetadata decided(TransactionMetadata before, boolean commits) {
        return before.prepared(commits, EPOCH_BUMP_SINCE, NO_PRODUCER_ID, 0);
    }

    @Test
    void decisionIsFinal() {
        TransactionMetadata committing = decided(open, true);

        assertThat(
                        List.of(
                                decided(open, false),
                                decided(open, false).completed(0),
                                open,
                                idle(7, 9)))
                .noneMatch(committing::canTransitionTo);
    }

    @Test
    void openTransactionKeepsItsPartitionsUntilItIsDecided() {
        assertThat(List.of(idle(7, 6), open(idle, "b"), decided(open, true).completed(0)))
                .noneMatch(open::canTransitionTo);
    }

    @Test
    void idleProducerNeitherCommitsNorLosesItsIdOrEpoch() {
        assertThat(List.of(decided(idle, true), idle(7, 4), idle(8, 5)))
                .noneMatch(idle::canTransitionTo);
    }
}
