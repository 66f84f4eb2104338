package dev.odradek.controller.decision;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.raft.driver.CommittedBatch;
import dev.odradek.raft.driver.LeaderAndEpoch;
import dev.odradek.raft.driver.NotLeaderException;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.BeginTransactionRecord;
import dev.odradek.wire.metadata.TopicRecord;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterHistoryTest {
    private final ClusterHistory history = new ClusterHistory();

    /// Appends the creation of a topic, whose record gets `offset`.
    private void append(String topic, LongSupplier offset) {
        var record = new TopicRecord().name(topic).topicId(new Uuid(5, topic.hashCode()));
        history.append(1, 1, 0, List.of(VersionedRecord.of(record, 0)), offset);
    }

    private void commitUpTo(long offset) {
        history.commitOwn(new CommittedBatch(offset, offset, 1, 0, List.of(), 100));
    }

    private Set<String> newestTopics() {
        return history.newest().image().topics().byName().keySet();
    }

    @Test
    void failedAppendChangesNothing() {
        assertThatThrownBy(() ->
                        append(
                                "a",
                                () -> {
                                    throw new NotLeaderException(LeaderAndEpoch.unknown(1));
                                }))
                .isInstanceOf(NotLeaderException.class);

        assertThat(newestTopics()).isEmpty();
    }

    @Test
    void newestOffsetIncludesControlRecordsOfTheQuorum() {
        append("a", () -> 3);
        assertThat(history.newest().image().provenance().offset()).isEqualTo(3);

        commitUpTo(4);
        assertThat(history.newest().image().provenance().offset()).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void discardedChangesNeverReturn(boolean bySnapshot) {
        append("a", () -> 1);

        if (bySnapshot) {
            history.replace(ClusterHistory.State.EMPTY);
        } else {
            history.discardUncommitted();
        }

        assertThat(newestTopics()).isEmpty();
        commitUpTo(1);
        assertThat(newestTopics()).isEmpty();
    }

    @Test
    void transactionMayBeginAtOffsetZero() {
        history.replayCommitted(
                new CommittedBatch(
                        0,
                        0,
                        1,
                        0,
                        List.of(VersionedRecord.of(new BeginTransactionRecord(), 0)),
                        100));

        assertThat(history.isInTransaction()).isTrue();
    }
}
