package dev.odradek.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.directory.GroupEvent;
import dev.odradek.groups.streams.TopologyDescriptionStore;
import dev.odradek.groups.streams.TopologyDescriptionStore.Failure;
import dev.odradek.groups.streams.TopologyDescriptionStore.Outcome;
import dev.odradek.groups.streams.TopologyDescriptionStore.Success;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.message.StreamsGroupTopologyDescriptionUpdateRequest.TopologyDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class BoundedDescriptionStoreTest {
    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final GroupMeters meters = new GroupMeters(clock);
    private final List<Consumer<Outcome>> calls = new ArrayList<>();
    private final List<Outcome> outcomes = new ArrayList<>();
    private final BoundedDescriptionStore store =
            new BoundedDescriptionStore(
                    new SilentPlugin(), tasks, tasks.queue("timers", 1), meters);

    /// Completes no call by itself.
    private final class SilentPlugin implements TopologyDescriptionStore {
        @Override
        public void set(
                String groupId,
                int topologyEpoch,
                TopologyDescription description,
                Consumer<Outcome> then) {
            calls.add(then);
        }

        @Override
        public void get(String groupId, int topologyEpoch, Consumer<Outcome> then) {
            calls.add(then);
        }

        @Override
        public void delete(String groupId, Consumer<Outcome> then) {
            calls.add(then);
        }
    }

    @Test
    void callsPluginOnWorkerAndCountsOutcome() {
        store.get("g", 0, outcomes::add);
        assertThat(calls).isEmpty();
        tasks.runDue();

        calls.getFirst().accept(new Success(null));
        tasks.runForMs(2 * BoundedDescriptionStore.TIMEOUT_MS);

        assertThat(outcomes).containsExactly(new Success(null));
        assertThat(meters.of(GroupEvent.DESCRIPTION_GET_SUCCESS).count()).isOne();
    }

    @Test
    void callThatNeverCompletesFailsOnce() {
        store.set("g", 0, new TopologyDescription(), outcomes::add);
        tasks.runForMs(BoundedDescriptionStore.TIMEOUT_MS + 1);
        calls.getFirst().accept(new Success(null));

        assertThat(outcomes)
                .containsExactly(
                        new Failure(
                                "The topology description plug-in did not complete a call within 15000 ms.",
                                false));
        assertThat(meters.of(GroupEvent.DESCRIPTION_SET_ERROR).count()).isOne();
        assertThat(meters.of(GroupEvent.DESCRIPTION_SET_SUCCESS).count()).isZero();
    }

    @Test
    void rejectsCallsWhileQueueIsFull() {
        for (int i = 0; i <= BoundedDescriptionStore.MAX_QUEUED; i++) {
            store.delete("g" + i, outcomes::add);
        }
        assertThat(outcomes).singleElement().isInstanceOf(Failure.class);

        tasks.runDue();
        store.delete("g", outcomes::add);
        assertThat(outcomes).hasSize(1);
    }
}
