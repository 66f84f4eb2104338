package dev.odradek.groups.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.GroupScenario;
import dev.odradek.groups.ScenarioTopics;
import dev.odradek.groups.directory.GroupDirectory;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.UndoLog;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The state of consumer group `g` after replaying a log, independent of record order.
public final class ReplayedGroup {
    private final GroupDirectory directory = new GroupDirectory(new UndoLog());
    private final ConsumerGroupStore store =
            new ConsumerGroupStore(
                    directory,
                    new UndoLog(),
                    new HeartbeatFastPath(
                            new ConsumerGroupSettings(
                                    0,
                                    List.of(),
                                    MigrationPolicy.DISABLED,
                                    0,
                                    _ -> GroupScenario.CONSUMER_TIMES),
                            new ScenarioTopics()::view));
    private int end;

    /// @param log the log of the previous call, possibly with more records appended
    /// @return an empty map if there is no consumer group
    Map<String, Object> state(List<CoordinatorRecord> log) {
        var state = new TreeMap<String, Object>();
        ConsumerGroup group = replay(log);
        if (group != null) {
            state.put("epochs", group.epochs());
            state.put("regexes", Map.copyOf(group.regexes()));
            for (ConsumerMember member : group.members()) {
                state.put(member.memberId(), member);
                state.put(
                        member.memberId() + " target",
                        Optional.ofNullable(group.target(member.memberId())));
            }
        }
        return state;
    }

    boolean awaitsAssignment(List<CoordinatorRecord> log) {
        ConsumerGroup group = replay(log);
        return group != null && group.epochs().assignment() < group.epochs().group();
    }

    private @Nullable ConsumerGroup replay(List<CoordinatorRecord> log) {
        for (; end < log.size(); end++) {
            store.replay(log.get(end));
        }
        return store.get("g");
    }

    /// Asserts that the states are equal, and reports only the entries that differ.
    public static void assertSame(
            Map<String, Object> ours, Map<String, Object> theirs, Supplier<String> history) {
        var same = new HashSet<>(ours.keySet());
        same.removeIf(key -> !Objects.equals(ours.get(key), theirs.get(key)));
        ours.keySet().removeAll(same);
        theirs.keySet().removeAll(same);
        assertThat(ours).as(history).isEqualTo(theirs);
    }
}
