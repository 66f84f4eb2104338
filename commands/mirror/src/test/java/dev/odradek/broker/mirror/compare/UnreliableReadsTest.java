package dev.odradek.broker.mirror.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Brokers that withhold records, throttle, or fail.
class UnreliableReadsTest extends MirroredPair {
    private static PartitionData data(FetchResponse response) {
        return response.responses().getFirst().partitions().getFirst();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1})
    void takesNoEmptyResponseForAGap(long withheldFrom) {
        makeCompacted();
        mirrored("a=1");
        mirrored("b=1");
        copy.remove(withheldFrom, 1);
        source.batchesPerFetch = 1;
        source.afterFetch =
                (request, response) -> {
                    var wanted = request.topics().getFirst().partitions().getFirst();
                    if (wanted.fetchOffset() >= withheldFrom) {
                        data(response).records(BufferedRecords.EMPTY);
                    }
                };

        assertThat(compare()).containsExactly("unverified records");
        assertThat(messages().getFirst())
                .contains("Cannot read offset " + withheldFrom + " on the source")
                .contains("returned no records, although its log ends at offset 2");
        assertThat(findings.getFirst().isRetriable()).isTrue();
    }

    @Test
    void acceptsAGapAtTheEndThatTimestampsConfirm() {
        makeCompacted();
        mirrored("a=1");
        mirrored("b");
        original.remove(1);

        assertThat(compare()).isEmpty();
        assertThat(beforeStop().findings()).isEmpty();
    }

    @Test
    void acceptsNoGapAtTheEndOfASourceThatIsNotCompacted() {
        mirrored("a=1");
        original.end = 2;
        copy.end = 2;

        assertThat(compare()).containsExactly("unverified records");
    }

    @Test
    void waitsLongerForAColdRead() {
        mirrored("a=1");
        source.afterFetch =
                (request, response) -> {
                    if (request.maxWaitMs() < 3_000) {
                        data(response).records(BufferedRecords.EMPTY);
                    }
                };

        assertThat(compare()).isEmpty();
    }

    @Test
    void waitsOutAThrottleThatIsLongerThanTheTimeout() {
        mirrored("a=1");
        var times = new ArrayList<Long>();
        source.afterFetch =
                (_, response) -> {
                    times.add(loop.monotonicMs());
                    if (times.size() < 3) {
                        response.responses(List.of()).throttleTimeMs((int) TIMEOUT_MS);
                    }
                };

        assertThat(compare()).isEmpty();
        assertThat(times.getLast() - times.getFirst()).isGreaterThanOrEqualTo(2 * TIMEOUT_MS);
    }

    @Test
    void reportsASourceThatThrottlesEveryFetch() {
        mirrored("a=1");
        source.afterFetch = (_, response) -> response.responses(List.of()).throttleTimeMs(1_000);

        assertThat(compare()).containsExactly("unverified records");
        assertThat(messages().getFirst()).contains("Raise the user's quota");
    }

    @Test
    void followsANewLeader() {
        mirrored("a=1");
        source.beforeFetch = () -> sourceTopic.leader = 1;

        assertThat(compare()).isEmpty();
    }

    @Test
    void reportsALeaderThatFailsMeanwhile() {
        mirrored("a=1");
        mirrored("b=1");
        source.batchesPerFetch = 1;
        source.beforeFetch = () -> source.unreachable.add(0);

        assertThat(compare()).containsExactly("unverified records");
        assertThat(messages().getFirst()).contains("offset 1 on the source", "did not respond");
    }

    @Test
    void reportsASourceThatIsTruncatedMeanwhile() {
        mirrored("a=1");
        mirrored("b=1");
        source.beforeFetch =
                () -> {
                    original.remove(1);
                    original.end = 1;
                };

        assertThat(compare()).containsExactly("unverified records");
        assertThat(messages().getFirst()).contains("log ends at offset 1");
    }

    @ParameterizedTest
    @CsvSource({
        "OFFSET_OUT_OF_RANGE, The leader no longer has that offset",
        "KAFKA_STORAGE_ERROR, The leader returned KAFKA_STORAGE_ERROR"
    })
    void reportsAnErrorThatPersists(ErrorCode error, String reason) {
        mirrored("a=1");
        target.afterFetch = (_, response) -> data(response).errorCode(error.code());

        assertThat(compare()).containsExactly("unverified records");
        assertThat(messages().getFirst()).endsWith("offset 0 on the target. " + reason);
    }

    @Test
    void reportsAResponseWithoutThePartition() {
        mirrored("a=1");
        source.afterFetch = (_, response) -> response.responses(List.of());

        assertThat(compare()).containsExactly("unverified records");
        assertThat(messages().getFirst()).contains("The response omits the partition");
    }

    @Test
    void reportsAPartitionThatLosesItsLeaderMeanwhile() {
        mirrored("a=1");
        source.beforeFetch = () -> sourceTopic.leader = -1;

        assertThat(compare()).containsExactly("unverified records");
        assertThat(messages().getFirst()).endsWith("The partition has no leader");
    }

    @Test
    void doesNotSpendTheWholeTimeoutOnEachPartitionWithoutALeader() {
        mirrored("a=1");
        sourceTopic.logs.addAll(Collections.nCopies(319, original));
        targetTopic.logs.addAll(Collections.nCopies(319, copy));
        source.beforeFetch = () -> sourceTopic.leader = -1;
        long startMs = loop.monotonicMs();

        assertThat(compare()).hasSize(320).containsOnly("unverified records");
        assertThat(loop.monotonicMs() - startMs).isLessThan(4 * TIMEOUT_MS);
    }

    @Test
    void namesAMissingReadPermissionAtOnce() {
        mirrored("a=1");
        source.afterFetch =
                (_, response) ->
                        data(response).errorCode(ErrorCode.TOPIC_AUTHORIZATION_FAILED.code());

        assertThat(compare()).containsExactly("unverified records");
        assertThat(messages().getFirst()).contains("needs the permission READ");
        assertThat(findings.getFirst().isRetriable()).isFalse();
        assertThat(source.fetches).isEqualTo(1);
    }

    @Test
    void keepsToTheRate() {
        for (int i = 0; i < 100; i++) {
            mirrored("a=" + "x".repeat(10_000));
        }
        bytesPerSecond = 50_000;
        long startMs = loop.monotonicMs();

        assertThat(compare()).isEmpty();
        long seconds = (loop.monotonicMs() - startMs) / 1_000;
        assertThat(total.readBytes() / 2 / seconds).isBetween(45_000L, 55_000L);
    }
}
