package dev.odradek.broker.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.message.MetadataResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class BuildQueueTest {
    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final List<BuildQueue.Turn> started = new ArrayList<>();

    private int startedAfter(long ms) {
        tasks.runForMs(ms);
        return started.size();
    }

    @Test
    void oversizedBuildRunsAloneAndOthersTogether() {
        var queue = new BuildQueue(tasks.pool("builds", 8), () -> 8, 100, clock);
        List.of(500, 40, 40, 40).forEach(entries -> queue.submit(entries, started::add));
        assertThat(startedAfter(1)).isOne();

        started.getFirst().end();
        started.getFirst().end();
        assertThat(startedAfter(1)).isEqualTo(3);
    }

    @Test
    void blockedCollectionDelaysOnlyItsOwnApiForAWhile() {
        var large = new LargeResponses(tasks, () -> 1, clock);
        TaskQueue timers = tasks.queue("timers", 10);
        large.collect(ApiKey.OFFSET_FETCH, 9, timers, started::add);
        large.collect(ApiKey.OFFSET_FETCH, 9, timers, started::add);
        large.collect(ApiKey.DESCRIBE_GROUPS, 9, timers, started::add);
        large.build(5_000, started::add);

        assertThat(startedAfter(9_000)).isEqualTo(3);
        assertThat(startedAfter(2_000)).isEqualTo(4);
    }

    @Test
    void hugeResponseKeepsItsTurnUntilItIsWritten() {
        var onWritten = new ArrayList<Runnable>();
        respondBeforeAnotherBuild(
                new RecordingSlot() {
                    @Override
                    public void respond(OutgoingResponse response) {
                        onWritten.add(response.takeOnWritten());
                    }
                });
        assertThat(startedAfter(1)).isOne();

        onWritten.getFirst().run();
        assertThat(startedAfter(1)).isEqualTo(2);
    }

    @Test
    void hugeResponseThatNoConnectionTakesEndsItsTurn() {
        respondBeforeAnotherBuild(new RecordingSlot());
        assertThat(startedAfter(1)).isEqualTo(2);
    }

    private void respondBeforeAnotherBuild(ResponseSlot slot) {
        var queue = new BuildQueue(tasks.pool("builds", 1), () -> 1, 100, clock);
        queue.submit(1, started::add);
        queue.submit(1, started::add);
        assertThat(startedAfter(1)).isOne();
        var body = new MetadataResponse().clusterId("x".repeat(2_000));
        new LargeResponseSlot(
                        slot, tasks.queue("loop", 10), started.getFirst(), Runnable::run, 1_000)
                .respond(new OutgoingResponse(1, (short) 1, (short) 12, body));
    }

    @Test
    void encodingStopsAtItsLimit() {
        var body = new MetadataResponse().clusterId("x".repeat(2_000));

        assertThat(new OutgoingResponse(1, (short) 1, (short) 12, body).encodeAhead(1_000))
                .isFalse();
        assertThat(new OutgoingResponse(1, (short) 1, (short) 12, body).encodeAhead(10_000))
                .isTrue();
    }
}
