package dev.odradek.groups.streams;

import dev.odradek.wire.message.StreamsGroupDescribeResponse;
import dev.odradek.wire.message.StreamsGroupTopologyDescriptionUpdateRequest.TopologyDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A topology description plug-in for one group, whose calls end when the test says so.
final class ScenarioDescriptions implements TopologyDescriptionStore {
    static final Failure TRANSIENT = new Failure("try later", false);
    static final Failure PERMANENT = new Failure("too large", true);

    private record Call(Runnable effect, Consumer<Outcome> then) {}

    private final List<Call> calls = new ArrayList<>();
    private boolean isStored;

    @Override
    public void set(
            String groupId,
            int topologyEpoch,
            TopologyDescription description,
            Consumer<Outcome> then) {
        calls.add(new Call(() -> isStored = true, then));
    }

    @Override
    public void get(String groupId, int topologyEpoch, Consumer<Outcome> then) {
        calls.add(new Call(() -> {}, then));
    }

    @Override
    public void delete(String groupId, Consumer<Outcome> then) {
        calls.add(new Call(() -> isStored = false, then));
    }

    boolean isStored() {
        return isStored;
    }

    /// Returns the number of calls in flight.
    int pending() {
        return calls.size();
    }

    /// Ends one of the calls in flight, which are numbered from the oldest.
    ///
    /// @param failure null for a success
    /// @param takesEffect whether a failed call changes the store anyway
    void end(int index, @Nullable Failure failure, boolean takesEffect) {
        Call call = calls.remove(index);
        if (failure == null || takesEffect) {
            call.effect().run();
        }
        call.then()
                .accept(
                        failure != null
                                ? failure
                                : new Success(
                                        isStored
                                                ? new StreamsGroupDescribeResponse
                                                        .TopologyDescription()
                                                : null));
    }

    void succeed() {
        end(0, null, true);
    }

    void fail(Failure failure) {
        end(0, failure, false);
    }
}
