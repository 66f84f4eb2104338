package dev.odradek.broker.coordinator;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.StreamsGroupConfig;
import dev.odradek.broker.config.table.StreamsGroupSettings;
import dev.odradek.groups.streams.StreamsSettings;
import dev.odradek.groups.streams.TaskAssignor;
import dev.odradek.groups.streams.TopologyDescriptionStore;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Provides the group coordinator with the settings and plug-ins of streams groups, and owns the
/// threads that call the topology description plug-in.
public final class StreamsGroupSupport implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(StreamsGroupSupport.class);

    /// @param assignors the task assignors, the default first
    /// @param descriptions the topology description plug-in, which may block, or null for none
    public record StreamsPlugins(
            List<TaskAssignor> assignors, @Nullable TopologyDescriptionStore descriptions) {}

    private final RateLimitedLog unknownAssignors = RateLimitedLog.forFailures(log);
    private final List<TaskAssignor> assignors;
    private final @Nullable BoundedDescriptionStore descriptions;

    /// @param timers runs the timeouts of plug-in calls; owned by the caller
    public StreamsGroupSupport(
            StreamsPlugins plugins, Tasks tasks, TaskQueue timers, GroupMeters meters) {
        assignors = plugins.assignors();
        descriptions =
                plugins.descriptions() == null
                        ? null
                        : new BoundedDescriptionStore(
                                plugins.descriptions(), tasks, timers, meters);
    }

    /// @param configOf returns the current effective config of a group, by group ID
    public StreamsSettings settings(
            BrokerConfig config, Function<String, StreamsGroupConfig> configOf) {
        return new StreamsSettings(
                config.get(StreamsGroupSettings.GROUP_STREAMS_MAX_SIZE),
                groupId -> perGroup(groupId, configOf.apply(groupId)),
                descriptions);
    }

    private StreamsSettings.PerGroup perGroup(String groupId, StreamsGroupConfig config) {
        return new StreamsSettings.PerGroup(
                config.sessionTimeoutMs(),
                config.heartbeatIntervalMs(),
                config.assignmentIntervalMs(),
                config.initialRebalanceDelayMs(),
                config.standbyReplicas(),
                assignor(groupId, config.assignorName()),
                config.rackAwareTags(),
                config.taskOffsetIntervalMs(),
                config.acceptableRecoveryLag());
    }

    /// The controller validates the name against its own list, which may differ from this broker's.
    private TaskAssignor assignor(String groupId, @Nullable String name) {
        for (TaskAssignor assignor : assignors) {
            if (name == null || assignor.name().equals(name)) {
                return assignor;
            }
        }
        TaskAssignor byDefault = assignors.getFirst();
        unknownAssignors.warn(
                String.valueOf(name),
                () ->
                        "Streams group %s uses the task assignor %s, because this broker has none named %s. Add it to group.streams.assignors"
                                .formatted(groupId, byDefault.name(), name));
        return byDefault;
    }

    @Override
    public void close() {
        if (descriptions != null) {
            descriptions.close();
        }
    }
}
