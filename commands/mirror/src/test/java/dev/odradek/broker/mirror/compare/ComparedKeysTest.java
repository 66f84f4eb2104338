package dev.odradek.broker.mirror.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.mirror.compare.StoredBatch.Type;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The records of a compacted topic.
class ComparedKeysTest extends MirroredPair {
    @BeforeEach
    void compactBoth() {
        makeCompacted();
    }

    @Test
    void acceptsSupersededRecordsOnEitherSide() {
        mirrored("a=1", "b=1", "=keyless", "a=2", "b=2");
        original.remove(0);
        copy.remove(1, 2);

        assertThat(compare()).isEmpty();
    }

    @Test
    void readsEqualLogsOnlyOnce() {
        mirrored("a=1", "a=2", "b");

        assertThat(compare()).isEmpty();
        assertThat(source.fetches).isEqualTo(1);
    }

    @Test
    void detectsAMissingLatestRecord() {
        mirrored("a=1", "b=1", "a=2", "c=1");
        copy.remove(1, 2);

        assertThat(compare()).containsExactly("difference missing-records [1 to 2]");
    }

    @Test
    void detectsALatestRecordThatOnlyTheTargetHas() {
        mirrored("a=1", "b=1", "a=2", "b", "c=1");
        original.remove(2, 3);

        assertThat(compare()).containsExactly("difference extra-records [2 to 3]");
    }

    @Test
    void acceptsExpiredTombstonesOnEitherSide() {
        mirrored("a=1", "a", "b=1", "b", "c=1");
        original.remove(0, 1);
        copy.remove(2, 3);

        assertThat(compare()).isEmpty();
    }

    @Test
    void detectsAMissingTombstoneWhoseValueIsLeft() {
        mirrored("a=1", "b=1", "a", "c=1");
        copy.remove(2);

        assertThat(compare()).containsExactly("difference deleted-keys [0]");
    }

    @Test
    void detectsAKeyOfWhichTheSourceHasNoTrace() {
        mirrored("a=1", "a", "b=1");
        original.remove(0, 1);
        copy.remove(1);

        compare();

        assertThat(messages())
                .containsExactly(
                        "Partition orders-0 keeps 1 record on the target whose key was deleted on the source, at offset 0");
    }

    @Test
    void acceptsAnAbortedRecordButNotAsASuccessor() {
        original.append("a=1");
        original.appendAs(1, "a=2", "b=2");
        original.control(Type.ABORT, 1);
        mirrored("c=1");
        copy.remove(0);
        copy.remove(2);

        assertThat(compare()).containsExactly("difference missing-records [0]");
    }

    @Test
    void acceptsSuccessorsThatAreNotCopiedYet() {
        original.append("a=1", "b=1");
        original.appendAs(1, "b=2");
        copy.copy(original);
        original.control(Type.COMMIT, 1);
        original.append("a");
        original.remove(0, 1);

        assertThat(compare()).containsExactly("lag log-end");
    }

    @Test
    void acceptsAnExpiredTombstoneWhoseMarkerIsNotCopiedYet() {
        original.append("a=1");
        original.appendAs(1, "a");
        copy.copy(original);
        original.control(Type.COMMIT, 1);
        original.remove(0, 1);

        assertThat(compare()).containsExactly("lag log-end");
    }

    @Test
    void acceptsSuccessorsThatAreWrittenMeanwhile() {
        mirrored("a=1");
        mirrored("b=1");
        source.beforeFetch =
                () -> {
                    original.append("a=2");
                    original.compact(original.end, 0);
                    original.remove(0);
                };

        assertThat(compare()).isEmpty();
    }

    @Test
    void acceptsATombstoneThatExpiresWhileItsLogIsRead() {
        mirrored("a=1");
        mirrored("a");
        mirrored("b=1");
        copy.remove(0, 1);
        source.batchesPerFetch = 1;
        // The merge takes three fetches, and the fourth reads the value again.
        source.beforeFetch =
                () -> {
                    if (source.fetches == 5) {
                        original.remove(0, 1);
                    }
                };

        assertThat(compare()).isEmpty();
    }

    @Test
    void acceptsTransactionsThatAreRemovedWhileTheirLogIsRead() {
        original.appendAs(1, "a=1");
        original.control(Type.COMMIT, 1);
        original.appendAs(2, "a=2");
        original.control(Type.COMMIT, 2);
        mirrored("a=3");
        source.batchesPerFetch = 1;
        // The first merge takes four fetches. Each merge loses the marker of its first record.
        source.afterFetch = (_, _) -> original.remove(0, source.fetches < 5 ? 1 : 3);

        assertThat(compare()).isEmpty();
    }

    @Test
    void acceptsRetentionThatRemovesALatestRecordMeanwhile() {
        mirrored("a=1");
        mirrored("a=2");
        mirrored("b=1");
        copy.remove(0);
        source.afterFetch = (_, _) -> original.start = 2;

        assertThat(compare()).isEmpty();
    }

    @Test
    void doesNotVouchForASourceThatOutpacesIt() {
        mirrored("a=1", "b=1");
        copy.remove(0);
        source.batchesPerFetch = 1;
        source.beforeFetch = () -> original.append("c=1");

        assertThat(compare()).containsExactly("unverified records [0]");
        assertThat(messages().getFirst()).contains("grows too fast");
    }

    @Test
    void acceptsSuccessorsThatTheTargetGotAfterAStop() {
        mirrored("a=1", "b=1", "c=1");
        stopMirror();
        copy.append("a=2");
        copy.remove(0, 1);

        assertThat(compare()).containsExactly("difference missing-records [1]");
    }

    @Test
    void cannotVerifyAKeyThatMayHaveBeenDeletedAfterAStop() {
        mirrored("a=1", "b=1");
        stopMirror();
        copy.append("a", "c=1");
        copy.remove(0);
        copy.remove(2);

        assertThat(compare()).containsExactly("unverified missing-records [0]");
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, 1})
    void comparesMoreKeysThanFitIntoMemory(long producer) {
        keysMax = 40;
        String[] records = IntStream.range(0, 300).mapToObj(i -> i + "=v").toArray(String[]::new);
        original.append(records);
        original.appendAs(producer, records);
        original.control(Type.COMMIT, 1);
        copy.copy(original);
        copy.remove(0, 449);

        assertThat(compare()).containsExactly("difference missing-records [300 to 449]");
        assertThat(findings.getFirst().count()).isEqualTo(150);
    }
}
