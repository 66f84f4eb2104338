package dev.odradek.broker.simulation;

import static java.util.Objects.requireNonNull;

import dev.odradek.metadata.Feature;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.sim.release.ReleaseProfile;
import dev.odradek.sim.release.ReleaseProfile.Kind;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.UpdateFeaturesRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;

/// The operator of a cluster of an older Kafka release. While clients and faults run, it replaces
/// the nodes one at a time and then raises the feature levels to the latest, in one or two steps.
/// It also requests the upgrade too early, which the controller must reject.
final class RollingUpgrade {
    private static final long STEP_MS = 250;

    /// The time over which the replacements are spread, unless faults delay them.
    private static final long REPLACEMENTS_MS = 50_000;

    private static final long PAUSE_BETWEEN_LEVELS_MS_MAX = 5_000;
    private static final byte UPGRADE = 1;

    private final ClusterState cluster;
    private final ClusterPlan plan;
    private final ClusterClient client;
    private final SplittableRandom random;
    private final ReleaseProfile release;
    private final Map<String, Short> initialLevels;
    private final ReleaseChecks checks;
    private final Queue<ClusterNode> toReplace = new ArrayDeque<>();
    private final Queue<Map<String, Short>> toFinalize = new ArrayDeque<>();
    private Consumer<String> notes = _ -> {};
    private long pauseMs;
    private boolean isRequestInFlight;
    private boolean isDone;

    RollingUpgrade(
            ClusterState cluster,
            ClusterPlan plan,
            ClusterClient client,
            SplittableRandom random,
            Consumer<Throwable> onFailure) {
        this.cluster = cluster;
        this.plan = plan;
        this.client = client;
        this.random = random;
        int index = random.nextInt(ReleaseProfile.OLDER.size());
        this.release = ReleaseProfile.ALL.get(index);
        // Some clusters still have the levels of the release that they were created with.
        int created = random.nextInt(4) == 0 ? random.nextInt(index + 1) : index;
        this.initialLevels = defaultLevels(ReleaseProfile.ALL.get(created));
        this.checks = new ReleaseChecks(cluster, release, initialLevels, onFailure);

        List<ClusterNode> order = new ArrayList<>(cluster.nodes());
        Collections.shuffle(order, random);
        if (initialLevel(MetadataVersion.FEATURE_NAME) < MetadataVersion.V3_7_IV0.level()) {
            // Controllers do not register yet, so only an older broker can hold back the upgrade.
            order.sort(Comparator.comparing(node -> plan.brokerIds().contains(node.id)));
        }
        toReplace.addAll(order);
        toFinalize.add(
                defaultLevels(
                        ReleaseProfile.ALL.get(
                                random.nextInt(index + 1, ReleaseProfile.ALL.size()))));
        toFinalize.add(defaultLevels(ReleaseProfile.REFERENCE));
    }

    /// Returns the levels with which a release formats a cluster with static voters.
    private static Map<String, Short> defaultLevels(ReleaseProfile release) {
        short latest =
                requireNonNull(release.ranges(Kind.FEATURE).get(MetadataVersion.FEATURE_NAME))
                        .highest();
        MetadataVersion version = MetadataVersion.ofLevel(latest).orElseThrow();
        Map<String, Short> levels = new TreeMap<>(Map.of(MetadataVersion.FEATURE_NAME, latest));
        for (Feature feature : Feature.values()) {
            if (feature != Feature.KRAFT_VERSION && feature.defaultLevel(version) > 0) {
                levels.put(feature.featureName(), feature.defaultLevel(version));
            }
        }
        return levels;
    }

    short initialLevel(String feature) {
        return initialLevels.getOrDefault(feature, (short) 0);
    }

    /// Sets the consumer that receives a trace line for each step.
    void notes(Consumer<String> lines) {
        notes = lines;
    }

    /// Formats the nodes, and installs the older release on them.
    void install() {
        notes.accept("upgrade: from " + release + " at " + initialLevels);
        for (ClusterNode node : cluster.nodes()) {
            node.format(initialLevels);
            node.install(release, checks);
        }
    }

    void begin() {
        pauseBeforeReplacement();
        step();
    }

    /// Whether every node has applied the latest levels.
    boolean isDone() {
        return isDone;
    }

    private void step() {
        checks.checkUnsentRequests();
        pauseMs -= STEP_MS;
        if (pauseMs <= 0) {
            if (!toReplace.isEmpty()) {
                replace(toReplace.element());
            } else if (!toFinalize.isEmpty()) {
                raiseLevels(toFinalize.element());
            } else {
                Map<String, Short> latest = defaultLevels(ReleaseProfile.REFERENCE);
                isDone |=
                        cluster.nodes().stream()
                                .allMatch(node ->
                                        node.image().features().finalizedLevels().equals(latest));
            }
        }
        client.loop().schedule(STEP_MS, this::step);
    }

    private void replace(ClusterNode node) {
        // A broker that has never registered cannot hold back an upgrade.
        if (!cluster.image().brokers().keySet().containsAll(plan.brokerIds())) {
            return;
        }
        if (node.release().equals(ReleaseProfile.REFERENCE)) {
            notes.accept("upgrade: " + node + " was replaced");
            toReplace.remove();
            pauseBeforeReplacement();
            return;
        }
        node.install(ReleaseProfile.REFERENCE, checks);
        if (node.isServing()) {
            request(defaultLevels(ReleaseProfile.REFERENCE));
            node.restart();
        }
    }

    private void pauseBeforeReplacement() {
        pauseMs = random.nextLong(REPLACEMENTS_MS / plan.nodes());
    }

    private void raiseLevels(Map<String, Short> levels) {
        short finalized = cluster.image().features().metadataVersionOrMinimum().level();
        if (finalized >= requireNonNull(levels.get(MetadataVersion.FEATURE_NAME))) {
            notes.accept("upgrade: finalized " + levels);
            toFinalize.remove();
            pauseMs = random.nextLong(PAUSE_BETWEEN_LEVELS_MS_MAX);
        } else {
            request(levels);
        }
    }

    private void request(Map<String, Short> levels) {
        if (isRequestInFlight) {
            return;
        }
        isRequestInFlight = true;
        var request = new UpdateFeaturesRequest();
        levels.forEach((feature, level) ->
                request.featureUpdates()
                        .add(
                                new UpdateFeaturesRequest.FeatureUpdateKey()
                                        .feature(feature)
                                        .maxVersionLevel(level)
                                        .upgradeType(UPGRADE)));
        client.send(
                client.anyBroker(),
                Apis.UPDATE_FEATURES,
                _ -> request,
                outcome -> {
                    isRequestInFlight = false;
                    notes.accept("upgrade receives " + outcome);
                });
    }

    @Override
    public String toString() {
        return "from %s, to be replaced %s, to be finalized %s"
                .formatted(release, toReplace, toFinalize);
    }
}
