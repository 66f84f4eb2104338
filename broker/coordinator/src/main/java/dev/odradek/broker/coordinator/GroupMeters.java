package dev.odradek.broker.coordinator;

import dev.odradek.base.measure.Meter;
import dev.odradek.base.time.Clock;
import dev.odradek.groups.directory.GroupEvent;
import java.util.Arrays;
import java.util.function.ObjIntConsumer;

/// Counts the events of the groups that this broker coordinates.
///
/// Thread-safe.
public final class GroupMeters implements ObjIntConsumer<GroupEvent> {
    private final Meter[] meters;

    public GroupMeters(Clock clock) {
        meters =
                Arrays.stream(GroupEvent.values())
                        .map(_ -> new Meter("events", clock))
                        .toArray(Meter[]::new);
    }

    @Override
    public void accept(GroupEvent event, int times) {
        of(event).mark(times);
    }

    public Meter of(GroupEvent event) {
        return meters[event.ordinal()];
    }
}
