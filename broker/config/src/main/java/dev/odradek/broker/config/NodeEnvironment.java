package dev.odradek.broker.config;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.measure.Timer;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.metadata.Feature;
import dev.odradek.metadata.VersionRange;
import dev.odradek.wire.codec.Uuid;
import java.util.Map;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/// The resources that a node gets from its host: time, threads, files and randomness. A simulation
/// replaces them with simulated ones.
///
/// @param random may be used by several threads
/// @param flushes measures the flushes of all logs, including the metadata log
/// @param features the feature levels that the node supports. A simulated node may offer only those
///   of an older release
public record NodeEnvironment(
        Clock clock,
        Tasks tasks,
        HandleCache handles,
        RandomGenerator random,
        Timer flushes,
        Function<BrokerConfig, Map<String, VersionRange>> features) {
    public NodeEnvironment(Clock clock, Tasks tasks, HandleCache handles, RandomGenerator random) {
        this(clock, tasks, handles, random, new Timer(clock), NodeEnvironment::allFeatures);
    }

    /// Returns the feature levels that this release supports.
    public static Map<String, VersionRange> allFeatures(BrokerConfig config) {
        return Feature.supported(config.get(NodeSettings.UNSTABLE_FEATURE_VERSIONS_ENABLE));
    }

    public Disk disk() {
        return handles.disk();
    }

    public ThreadCounts threads(BrokerConfig config) {
        return new ThreadCounts(config, tasks.processors());
    }

    public Uuid randomId() {
        return new Uuid(random.nextLong(), random.nextLong());
    }
}
