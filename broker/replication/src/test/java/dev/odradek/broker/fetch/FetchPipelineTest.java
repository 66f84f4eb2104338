package dev.odradek.broker.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.fetch.PipelineTags.Grant;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.message.FetchRequest;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FetchPipelineTest {
    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final FetchPipeline pipeline =
            new FetchPipeline(clock, new Grant(4, 10_000, Long.MAX_VALUE));

    @ParameterizedTest
    @CsvSource({"2, 10", "3, 0"})
    void spacesResponsesUnlessMoreThanHalfOfTheRequestsAreWaiting(int waiting, long holdMs) {
        FetchPipeline.QueuedRequest first = pipeline.enqueue(() -> {});
        IntStream.range(1, waiting).forEach(_ -> pipeline.enqueue(() -> {}));

        assertThat(first.holdMs()).isEqualTo(holdMs);
    }

    @ParameterizedTest
    @CsvSource({"0, 6", "1, 10"})
    void spacingCountsFromTheLastResponseWithRecords(int sizeBytes, long holdMs) {
        FetchPipeline.QueuedRequest first = pipeline.enqueue(() -> {});
        tasks.runForMs(4);
        first.onResponse(sizeBytes);
        first.end();

        assertThat(pipeline.enqueue(() -> {}).holdMs()).isEqualTo(holdMs);
    }

    /// The follower has acknowledged offset 5, and has been sent the offsets below 9.
    @ParameterizedTest
    @CsvSource({"4, 4", "5, 9", "8, 9", "10, 10"})
    void recordsInFlightAreSentAgainOnlyIfTheFollowerGoesBack(long fetchOffset, long sendOffset) {
        FetchPosition sent = position(5).sentUntil(9);

        assertThat(sent.updatedBy(position(fetchOffset)).sendOffset()).isEqualTo(sendOffset);
    }

    private static FetchPosition position(long fetchOffset) {
        return FetchPosition.of(new FetchRequest.FetchPartition().fetchOffset(fetchOffset));
    }
}
