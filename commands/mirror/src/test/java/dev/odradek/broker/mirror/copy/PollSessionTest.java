package dev.odradek.broker.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Polls use incremental fetch sessions where the source allows them.
class PollSessionTest extends CopierFixture {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void idlePartitionsAddNothingToThePolls(boolean hasTopicId) {
        if (hasTopicId) {
            useTopicId();
        }
        for (int i = 0; i < 5_000; i++) {
            source.log(i).leader = i % 3;
        }
        source.isIdle = true;
        RecordCopier copier = start();
        source.requests = 0;
        source.wireBytes = 0;
        tasks.runForMs(10_000);
        assertThat(source.requests).isLessThanOrEqualTo(60);
        assertThat(source.wireBytes).isLessThan(5_000);
        assertThat(copier.progress().values())
                .allMatch(each -> each.lag() == 0 && each.caughtUpMs() > clock.wallMs() - 2_000);
    }

    @Test
    void copiesFromASourceThatDeniesSessions() {
        source.sessions.capacity = 0;
        source.log(1);
        RecordCopier copier = start();
        original.append("a");
        assertAllComplete(copier);
    }

    @Test
    void evictionBlocksNoPartition() {
        source.log(1);
        RecordCopier copier = start();
        source.sessions.evictAll();
        original.append("a");
        for (int i = 0; i < 100; i++) {
            tasks.runForMs(10);
            assertThat(copier.progress().values()).allMatch(CopyProgress::isVerified);
        }
        assertComplete(copier);
    }

    @Test
    void throttledResponseIsNoProofOfHavingCaughtUp() {
        RecordCopier copier = start();
        long throttledMs = clock.wallMs();
        source.throttleMs = 1_000;
        original.append("a");
        tasks.runForMs(10_000);
        assertThat(progress(copier).caughtUpMs()).isLessThanOrEqualTo(throttledMs);
        source.throttleMs = 0;
        assertComplete(copier);
    }

    @Test
    void removesAPartitionThatHasMovedToAnotherBroker() {
        source.log(1);
        RecordCopier copier = start();
        original.leader = 1;
        original.epoch++;
        original.append("a");
        assertComplete(copier);
        source.fetches = 0;
        source.fetchedPartitions = 0;
        tasks.runForMs(1_000);
        assertThat(source.fetchedPartitions).isEqualTo(source.fetches);
    }
}
