package dev.odradek.groups.offsets;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.shard.UndoLog;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import org.junit.jupiter.api.Test;

class OpenTransactionsTest {
    private static final TopicPartition FIRST = new TopicPartition("orders", 0);
    private static final TopicPartition SECOND = new TopicPartition("orders", 1);
    private static final CommittedOffset TEN =
            new CommittedOffset(10, -1, "", 0, -1, Uuid.ZERO, 0, false);

    private final OpenTransactions transactions = new OpenTransactions(new UndoLog());

    @Test
    void groupHasOpenTransactionUntilAllProducersEnd() {
        transactions.put(1, "copiers", FIRST, TEN);
        transactions.put(2, "copiers", SECOND, TEN);
        transactions.put(2, "others", FIRST, TEN);

        transactions.end(1);
        assertThat(transactions.has("copiers", FIRST)).isFalse();
        assertThat(transactions.partitions("copiers")).containsExactly(SECOND);

        transactions.end(2);
        assertThat(transactions.has("copiers")).isFalse();
        assertThat(transactions.has("others")).isFalse();
    }

    @Test
    void groupHasNoOpenTransactionAfterLastPartitionIsRemoved() {
        transactions.put(1, "copiers", FIRST, TEN);
        transactions.put(1, "copiers", SECOND, TEN);

        transactions.remove("copiers", FIRST);
        assertThat(transactions.has("copiers")).isTrue();
        transactions.remove("copiers", SECOND);
        assertThat(transactions.has("copiers")).isFalse();

        assertThat(transactions.end(1)).isNotNull();
        assertThat(transactions.isEmpty()).isTrue();
    }
}
