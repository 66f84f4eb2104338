package dev.odradek.broker.simulation.node;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.Feature;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.FaultKind;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.release.ReleaseProfile;
import dev.odradek.wire.metadata.ConfigRecord;
import dev.odradek.wire.metadata.FeatureLevelRecord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The configuration of a `SimCluster`. Each workload adds what it needs.
public final class ClusterSetup {
    public static final Path METADATA_DIR = Path.of("/metadata");

    public final ClusterPlan layout;

    /// The settings of all nodes, beyond those of the layout.
    public final Map<String, String> settings = new TreeMap<>();

    /// Further settings of single nodes, by ID.
    public final Map<Integer, Map<String, String>> nodeSettings = new TreeMap<>();

    /// The feature levels that the nodes are formatted with.
    public final Map<String, Short> levels = ReleaseLevels.defaultsOf(ReleaseProfile.REFERENCE);

    /// The configs that groups have from the start, by group ID.
    public final Map<String, Map<String, String>> groupConfigs = new TreeMap<>();

    /// The configs of the `Topics`.
    public final Map<String, String> topicConfigs = new TreeMap<>();

    /// The kinds of fault from which the run draws.
    public final Set<FaultKind> faults = EnumSet.noneOf(FaultKind.class);

    /// Selects the settings of the layout that are left at their defaults instead.
    public Predicate<String> isUnset = _ -> false;

    public MetadataOrder metadataOrder = MetadataOrder.JOURNALLED;

    /// 0 if brokers have no rack.
    public int racks;

    /// The number of brokers that are not running at first. They have the highest IDs.
    public int spares;

    public long faultsMs;

    /// The factor by which a short run is faster than others: see [#scaledMs].
    public int speedup = 1;

    /// See `Trait.CLIENT_CHURN`.
    public boolean hasClientChurn;

    /// Whether one broker is slow for long enough to be demoted.
    public boolean hasSlowBroker;

    /// The limit of each wait for progress.
    public long timeoutMs = 60_000;

    public ClusterSetup(ClusterPlan layout) {
        this.layout = layout;
    }

    public ClusterSetup with(Map<String, String> overrides) {
        settings.putAll(overrides);
        return this;
    }

    /// Disables all features other than `metadata.version`.
    public ClusterSetup withOnly(MetadataVersion version) {
        levels.clear();
        levels.put(MetadataVersion.FEATURE_NAME, version.level());
        return this;
    }

    public boolean isShortRun() {
        return speedup > 1;
    }

    /// Adapts the time between two actions of a workload to the length of the run.
    public long scaledMs(long ms) {
        return ms / speedup;
    }

    public short level(Feature feature) {
        return levels.getOrDefault(feature.featureName(), (short) 0);
    }

    public List<Integer> initialBrokerIds() {
        return layout.brokerIds().subList(0, layout.brokers() - spares);
    }

    public List<Path> logDirs() {
        return brokerConfig().logDirs();
    }

    /// Returns the config of one broker, for the settings that all of them share.
    public BrokerConfig brokerConfig() {
        return config(layout.nodes());
    }

    public BrokerConfig config(int id) {
        return configWith(id, Map.of());
    }

    /// Returns the config that a node would have if `overrides` were added to [#settings].
    public BrokerConfig configWith(int id, Map<String, String> overrides) {
        var values = new TreeMap<>(settings);
        values.putAll(overrides);
        values.putAll(nodeSettings.getOrDefault(id, Map.of()));
        if (racks > 0) {
            values.put("broker.rack", "rack" + id % racks);
        }
        Map<String, String> properties = layout.properties(id, values);
        properties.keySet().removeIf(name -> isUnset.test(name) && !values.containsKey(name));
        return BrokerConfig.of(properties);
    }

    /// Returns the records with which the nodes are formatted.
    public List<VersionedRecord> bootstrapRecords() {
        List<VersionedRecord> records = new ArrayList<>();
        levels.forEach((name, level) ->
                records.add(
                        name.equals(MetadataVersion.FEATURE_NAME) ? 0 : records.size(),
                        VersionedRecord.of(
                                new FeatureLevelRecord().name(name).featureLevel(level), 0)));
        groupConfigs.forEach((groupId, configs) ->
                configs.forEach((name, value) -> records.add(groupConfig(groupId, name, value))));
        return records;
    }

    private static VersionedRecord groupConfig(String groupId, String name, String value) {
        return VersionedRecord.of(
                new ConfigRecord()
                        .resourceType(ConfigResource.Type.GROUP.code())
                        .resourceName(groupId)
                        .name(name)
                        .value(value),
                0);
    }
}
