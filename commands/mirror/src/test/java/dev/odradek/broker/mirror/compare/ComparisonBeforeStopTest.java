package dev.odradek.broker.mirror.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.mirror.compare.StoredBatch.Entry;
import dev.odradek.broker.mirror.compare.StoredBatch.Type;
import dev.odradek.metadata.TopicMirror;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The quick form, as a planned stop runs it.
class ComparisonBeforeStopTest extends MirroredPair {
    private static final int RECORDS = 1_000;

    /// Writes more batches than a sample reads.
    private void mirrorLongLog(int keys) {
        source.batchesPerFetch = 1;
        target.batchesPerFetch = 1;
        for (int i = 0; i < RECORDS; i++) {
            original.append(i % keys + "=v");
        }
        copy.copy(original);
    }

    private void replaceCopyWithAGap() {
        copy.batches.clear();
        copy.batches.add(new StoredBatch(copy.end - 1, copy.end - 1, Type.DATA, -1, List.of()));
    }

    private List<String> failures() {
        return summaries(beforeStop().failures());
    }

    @Test
    void readsOnlyASampleOfALongLog() {
        mirrorLongLog(RECORDS);

        ComparisonResult result = beforeStop();

        result.requireEqual();
        assertThat(result.findings()).isEmpty();
        assertThat(source.fetches).isLessThan(RECORDS / 3);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, RECORDS - 1})
    void comparesTheFirstAndTheLastRecord(int offset) {
        mirrorLongLog(RECORDS);
        copy.change(offset, old -> new Entry(offset, old.timestampMs(), old.key(), "other", null));

        assertThat(failures()).containsExactly("difference changed-records [" + offset + "]");
    }

    @Test
    void catchesACompactedCopyWithoutRecords() {
        makeCompacted();
        mirrorLongLog(RECORDS);
        replaceCopyWithAGap();

        assertThatThrownBy(beforeStop()::requireEqual)
                .hasMessage(
                        "Partition orders-0 lacks 2 records on the target, at offsets 998 to 999")
                .matches(failure -> !MirrorException.isRetriable(failure));
    }

    @Test
    void looksPastTombstonesAndAbortedRecordsAtTheEnd() {
        makeCompacted();
        mirrorLongLog(RECORDS);
        original.append("x", "y", "z");
        original.appendAs(1, "x=1", "y=1");
        original.control(Type.ABORT, 1);
        copy.copy(original);
        replaceCopyWithAGap();

        assertThat(failures()).containsExactly("difference missing-records [990 to 999]");
    }

    @Test
    void comparesAShortLogCompletely() {
        makeCompacted();
        mirrored("a=1", "b=1", "c=1", "d=1", "e=1");
        copy.remove(1);

        assertThat(failures()).containsExactly("difference missing-records [1]");
    }

    @Test
    void acceptsFirstRecordsThatCompactionMayHaveRemoved() {
        makeCompacted();
        mirrorLongLog(400);
        copy.compact(copy.end, 0);

        assertThat(beforeStop().findings()).isEmpty();
    }

    @Test
    void catchesAnOpenTransactionOutsideTheSamples() {
        mirrorLongLog(RECORDS);
        copy.batchAt(RECORDS / 2).producer = 1;

        assertThat(failures()).containsExactly("difference transactions");
    }

    @Test
    void asksForARetryWhileTheCopierHasWork() {
        original.append("a=1");
        sourceTopic.overrides.put("retention.ms", "5");

        assertThatThrownBy(beforeStop()::requireEqual)
                .hasMessageStartingWith("Topic orders is 1 offset behind")
                .hasMessageEndingWith("Run 'compare --quick' to list this and 1 more")
                .matches(MirrorException::isRetriable);
    }

    @Test
    void namesAPermanentFailureFirst() {
        mirrored("a=1", "b=1");
        copy.remove(0);
        original.append("c=1");

        assertThat(failures())
                .containsExactly("difference missing-records [0]", "difference log-end");
    }

    @Test
    void onlyNotesWhatTheOperatorCanDealWithLater() {
        mirrored("a=1", "b=1");
        copy.start = 1;
        sourceTopic.replicas = 2;
        sourceTopic.overrides.put("retention.ms", "5");
        setState(mirror.closing());

        ComparisonResult result = beforeStop();

        assertThat(result.failures()).isEmpty();
        assertThat(summaries(result.notes()))
                .containsExactly("note replication", "note log-start [0]", "note config");
    }

    @Test
    void closesItsOwnConnections() {
        mirrored("a=1");
        var from = source.connect();
        var to = target.connect();

        var result = ClusterComparison.beforeStop(from, to, loop, List.of("orders"));
        loop.runFor(TIMEOUT_MS);
        from.close();
        to.close();

        assertThat(result).isCompleted();
        assertThat(source.openChannels + target.openChannels).isZero();
    }

    @Test
    void takesTwoFetchesAndFewRoundTripsForEachOfManyPartitions() {
        mirrorLongLog(RECORDS);
        original.append("a=1", "b=1");
        copy.copy(original);
        for (int i = 1; i < 5_000; i++) {
            source.create("topic" + i, 0).logs.add(original);
            StoredCluster.Topic other = target.create("topic" + i, 0);
            other.logs.add(copy);
            other.overrides.put(TopicMirror.CONFIG, mirror.toString());
        }
        long startMs = loop.monotonicMs();

        assertThat(beforeStop().findings()).isEmpty();
        assertThat(source.fetches).isEqualTo(2 * 5_000);
        assertThat((loop.monotonicMs() - startMs) / StoredCluster.LATENCY_MS).isLessThan(250);
    }
}
