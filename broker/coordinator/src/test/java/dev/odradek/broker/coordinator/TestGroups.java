package dev.odradek.broker.coordinator;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.ConsumerGroupConfig;
import dev.odradek.broker.config.StreamsGroupConfig;
import dev.odradek.broker.coordinator.StreamsGroupSupport.StreamsPlugins;
import dev.odradek.broker.coordinator.cluster.GroupTopics;
import dev.odradek.groups.GroupCoordinatorShard;
import dev.odradek.groups.assignor.RangeAssignor;
import dev.odradek.groups.assignor.ShareAssignor;
import dev.odradek.groups.assignor.UniformAssignor;
import dev.odradek.groups.streams.TaskAssignor;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import java.util.List;
import java.util.Map;
import java.util.Random;

/// A group coordinator in a cluster whose topics never change.
public final class TestGroups {
    private TestGroups() {}

    public static CoordinatorRuntime<GroupCoordinatorShard> open(
            BrokerConfig config, SimClock clock, SimTasks tasks, long seed) {
        return open(config, clock, tasks, seed, ClusterImage.EMPTY);
    }

    public static CoordinatorRuntime<GroupCoordinatorShard> open(
            BrokerConfig config, SimClock clock, SimTasks tasks, long seed, ClusterImage image) {
        var groupTopics = new GroupTopics(true);
        groupTopics.onImage(new ImageDelta(image), image);
        var meters = new GroupMeters(clock);
        var cluster =
                new GroupCoordinator.Cluster(
                        groupTopics,
                        _ -> ConsumerGroupConfig.of(config, Map.of()),
                        _ -> ConsumerGroupConfig.ofShareGroup(config, Map.of()),
                        (_, topics) -> topics,
                        new NoShareStates(),
                        new StreamsGroupSupport(
                                        new StreamsPlugins(List.of(TaskAssignor.STICKY), null),
                                        tasks,
                                        tasks.queue("timers", 1),
                                        meters)
                                .settings(config, _ -> StreamsGroupConfig.of(config, Map.of())),
                        (_, _, _, onBegun) -> onBegun.accept(""));
        return GroupCoordinator.open(
                config,
                clock,
                tasks,
                new CoordinatorBudget(clock),
                new Random(seed),
                cluster,
                List.of(new UniformAssignor(), new RangeAssignor()),
                ShareAssignor.SIMPLE,
                new PatternSearches(tasks.pool("search", 1), tasks, clock),
                meters);
    }
}
