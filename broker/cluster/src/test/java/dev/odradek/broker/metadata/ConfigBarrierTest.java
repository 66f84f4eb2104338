package dev.odradek.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.metadata.ConfigResource;
import dev.odradek.raft.driver.CommittedBatch;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.metadata.ConfigRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ConfigBarrierTest {
    private static final int NODE = 1;

    private final SimTasks tasks = new SimTasks(new SimClock(), new Random(1));
    private final MetadataPublisher publisher =
            new MetadataPublisher(tasks.queue("metadata", 10), new MetadataCache(), () -> 1);
    private CompletableFuture<Void> workers = new CompletableFuture<>();
    private long offset;
    private final ConfigBarrier barrier =
            new ConfigBarrier(NODE, publisher, () -> workers, tasks.queue("timers", 10));

    @BeforeEach
    void subscribe() {
        publisher.subscribe(barrier);
    }

    private void change(ConfigResource resource) {
        var record =
                new ConfigRecord()
                        .resourceType(resource.type().code())
                        .resourceName(resource.name())
                        .name("message.max.bytes")
                        .value(String.valueOf(100 + offset));
        publisher.onCommitted(
                new CommittedBatch(
                        offset, offset, 1, 0, List.of(VersionedRecord.of(record, 0)), 100));
        offset++;
        tasks.runDue();
    }

    /// The model is a worker that applies the changes in order. Each response must wait for exactly
    /// the changes before it.
    @Test
    void responsesWaitForExactlyTheEarlierChanges() {
        record Response(CompletableFuture<Void> sent, CompletableFuture<Void> lastUpdate) {}
        var random = new Random(1);
        Queue<CompletableFuture<Void>> updates = new ArrayDeque<>();
        List<Response> responses = new ArrayList<>();
        workers.complete(null);
        for (int step = 0; step < 100; step++) {
            int drawn = random.nextInt(6);
            if (drawn < 2) {
                workers = new CompletableFuture<>();
                updates.add(workers);
                change(drawn == 0 ? ConfigResource.ALL_BROKERS : ConfigResource.broker(NODE));
            } else if (drawn == 2) {
                change(ConfigResource.broker(NODE + 1));
            } else if (!updates.isEmpty()) {
                updates.remove().complete(null);
            }
            responses.add(new Response(barrier.inEffect(), workers));

            assertThat(responses)
                    .as("step %d", step)
                    .allMatch(each -> each.sent().isDone() == each.lastUpdate().isDone());
        }
    }

    @Test
    void waitsForLaterSubscribers() {
        List<Boolean> inEffect = new ArrayList<>();
        publisher.subscribe((_, _) -> inEffect.add(barrier.inEffect().isDone()));
        workers.complete(null);

        change(ConfigResource.ALL_BROKERS);

        assertThat(inEffect).containsExactly(false);
        assertThat(barrier.inEffect()).isCompleted();
    }

    @Test
    void waitsForWorkers() {
        change(ConfigResource.broker(NODE));
        assertThat(barrier.inEffect()).isNotDone();

        workers.complete(null);
        assertThat(barrier.inEffect()).isCompleted();
    }

    @Test
    void stopsWaitingForWorkerThatHangs() {
        change(ConfigResource.broker(NODE));
        tasks.runForMs(ConfigBarrier.WAIT_MS_MAX);

        assertThat(barrier.inEffect()).isCompleted();
    }

    @Test
    void ignoresChangesOfOtherNodes() {
        change(ConfigResource.broker(NODE + 1));

        assertThat(barrier.inEffect()).isCompleted();
    }
}
