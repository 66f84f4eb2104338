package dev.odradek.broker.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.codec.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A response without records proves nothing.
class EmptyResponsesTest extends CopierFixture {
    @Test
    void takesNoEmptyResponseForAGapBeforeReadableRecords() {
        compactWith(60_000);
        original.append("a").append("b").readableFrom = 1;
        RecordCopier copier = start();
        assertThat(copy.end).isZero();
        assertThat(progress(copier).obstacle()).contains("no records for offset 0");
        original.readableFrom = 0;
        assertComplete(copier);
    }

    @Test
    void waitsForSlowTieredStorage() {
        source.remoteReadMs = 2_000;
        original.append("a");
        start().close();
        original.append("b");
        assertComplete(start());
    }

    @Test
    void continuesACopyThatEndsInAGap() {
        original.append("a");
        start().close();
        original.end = 1L << 33;
        copy.end = original.end;
        original.append("b");
        assertComplete(start());
    }

    @Test
    void readsFromLeadersThatRedirectConsumers() {
        useTopicId();
        compactWith(60_000);
        source.redirects = true;
        target.redirects = true;
        original.append("a").append("b");
        start().close();
        RecordCopier copier = start();
        original.append("c");
        assertComplete(copier);
    }

    @Test
    void redirectedCopierNoticesATopicThatWasRecreatedBetweenTwoFetches() {
        useTopicId();
        source.redirects = true;
        original.append("a");
        RecordCopier copier = start();
        source.throttleMs = 2_000;
        tasks.runForMs(500);
        source.throttleMs = 0;
        source.topicId = new Uuid(2, 2);
        original.append("x");
        tasks.runForMs(10_000);
        assertThat(copy.records()).containsExactly("0=a");
        assertThat(progress(copier).obstacle()).isNotNull();
    }

    @Test
    void waitsForACompactedPartitionThatReturnsNothing() {
        compactWith(86_400_000);
        original.append("a").append("b").readableFrom = Long.MAX_VALUE;
        RecordCopier copier = start();
        tasks.runForMs(600_000);
        assertThat(copy.end).isZero();
        assertThat(source.fetches).isLessThan(1_300);
        original.readableFrom = 0;
        assertComplete(copier);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void explainsAnEmptyTailUntilALaterBatchProvesTheGap(boolean isCompacted) {
        if (isCompacted) {
            compactWith(60_000);
        }
        original.append("a").end = 1L << 33;
        original.append("b").end += 5;
        RecordCopier copier = start();
        assertThat(copy.end).isEqualTo((1L << 33) + 1);
        assertThat(progress(copier).obstacle())
                .contains("no records for offset " + copy.end, "write one record");
        original.append("tombstone");
        assertComplete(copier);
    }

    @Test
    void emptyResponsesDoNotVerifyACopy() {
        compactWith(86_400_000);
        original.append("a").append("b");
        start().close();
        original.truncate(1).append("x").readableFrom = Long.MAX_VALUE;
        RecordCopier copier = start();
        tasks.runForMs(60_000);
        assertThat(progress(copier).isVerified()).isFalse();
        assertThat(progress(copier).obstacle()).contains("no records for offset 1");
        original.readableFrom = 0;
        assertHalts("differ from the copy", "0=a", "1=b");
    }

    @Test
    void waitsForATargetThatWithholdsItsLastBatch() {
        original.append("a").append("b");
        start().close();
        original.truncate(1).append("x").append("c");
        copy.readableFrom = Long.MAX_VALUE;
        assertThat(progress(start()).obstacle()).contains("target returns no records for offset 1");
        copy.readableFrom = 0;
        assertHalts("differ from the copy", "0=a", "1=b");
    }

    /// Release 1.1.0 took empty responses for a gap.
    @Test
    void haltsIfTheCopyEndsInAGapWhereTheSourceHasAValue() {
        compactWith(60_000);
        original.append("a").append("b");
        copy.add(RewrittenBatches.gapUntil(2).bytes());
        start();
        assertHalts("differ from the copy");
    }

    @Test
    void continuesAfterAGapWhereAnotherReplicaStillHasATombstone() {
        compactWith(60_000);
        original.append("tombstone").append("b");
        copy.add(RewrittenBatches.gapUntil(1).bytes());
        start();
        assertThat(copy.records()).containsExactly("1=b");
    }
}
