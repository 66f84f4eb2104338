package dev.odradek.broker.simulation.workload.upgrade;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.cluster.Scenario;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Trait;
import dev.odradek.broker.simulation.cluster.Workload;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.broker.simulation.node.ClusterState;
import dev.odradek.broker.simulation.node.Fleet;
import dev.odradek.broker.simulation.node.ReleaseChecks;
import dev.odradek.broker.simulation.node.ReleaseLevels;
import dev.odradek.broker.simulation.node.Timeline;
import dev.odradek.metadata.ControllerRegistration;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.ViolationException;
import dev.odradek.sim.release.ReleaseProfile;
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
import java.util.function.Consumer;

/// The operator of a cluster of an older Kafka release. While clients and faults run, it replaces
/// the nodes one at a time and then raises the feature levels to the latest, in one or two steps.
/// It also requests the upgrade too early, which the controller must reject.
public final class RollingUpgrade implements Workload {
    private static final long STEP_MS = 250;

    private static final long PAUSE_BETWEEN_LEVELS_MS_MAX = 5_000;
    private static final byte UPGRADE = 1;

    private final ClusterState cluster;
    private final Fleet fleet;
    private final ClusterSetup setup;
    private final ClusterClient client;
    private final SplittableRandom random;
    private final ReleaseProfile release;
    private final ReleaseChecks checks;
    private final Queue<ClusterNode> toReplace = new ArrayDeque<>();
    private final Queue<Map<String, Short>> toFinalize = new ArrayDeque<>();
    private final Consumer<String> notes;
    private long pauseMs;
    private boolean isRequestInFlight;
    private boolean isDone;

    public static Factory plan(Scenario scenario, ClusterSetup setup, SplittableRandom random) {
        int oldest = oldestRelease(scenario);
        int index = random.nextInt(oldest, ReleaseProfile.OLDER.size());
        // Some clusters still have the levels of the release that they were created with.
        int created = random.nextInt(4) == 0 ? random.nextInt(oldest, index + 1) : index;
        setup.levels.clear();
        setup.levels.putAll(ReleaseLevels.defaultsOf(ReleaseProfile.ALL.get(created)));
        return (cluster, _) -> new RollingUpgrade(cluster, index);
    }

    /// Returns the index of the first release that has the scenario's features.
    private static int oldestRelease(Scenario scenario) {
        MetadataVersion needed =
                scenario.has(Trait.SHARE_GROUPS)
                        ? MetadataVersion.V4_2_IV0
                        : scenario.has(Trait.TIERING)
                                ? MetadataVersion.V3_9_IV0
                                : scenario.has(Trait.TWO_LOG_DIRS)
                                        ? MetadataVersion.V3_7_IV2
                                        : MetadataVersion.MINIMUM;
        return (int)
                ReleaseProfile.ALL.stream()
                        .filter(each ->
                                metadataLevel(ReleaseLevels.defaultsOf(each)) < needed.level())
                        .count();
    }

    private static short metadataLevel(Map<String, Short> levels) {
        return requireNonNull(levels.get(MetadataVersion.FEATURE_NAME));
    }

    /// @param index the release that the nodes start with
    private RollingUpgrade(SimCluster simulation, int index) {
        this.fleet = simulation.fleet;
        this.cluster = simulation.state;
        this.setup = simulation.setup;
        this.client = simulation.newClient();
        this.random = simulation.newRandom();
        this.notes = simulation::note;
        this.release = ReleaseProfile.ALL.get(index);
        this.checks =
                new ReleaseChecks(
                        new ClusterState(fleet.all()),
                        release,
                        setup.levels,
                        simulation.timeline::fail);
        notes.accept("upgrade: from " + release + " at " + setup.levels);
        fleet.all().forEach(node -> node.install(release, checks));

        List<ClusterNode> order = new ArrayList<>(fleet.all());
        Collections.shuffle(order, random);
        if (metadataLevel(setup.levels) < MetadataVersion.V3_7_IV0.level()) {
            // Controllers do not register yet, so only an older broker can hold back the upgrade.
            order.sort(Comparator.comparing(node -> setup.layout.brokerIds().contains(node.id)));
        }
        toReplace.addAll(order);
        toFinalize.add(
                ReleaseLevels.defaultsOf(
                        ReleaseProfile.ALL.get(
                                random.nextInt(index + 1, ReleaseProfile.ALL.size()))));
        toFinalize.add(ReleaseLevels.defaultsOf(ReleaseProfile.REFERENCE));
    }

    @Override
    public void begin() {
        pauseBeforeReplacement();
        step();
    }

    @Override
    public void checkRecovered() {
        ViolationException.check(isDone, Timeline.PROGRESS, "the upgrade is unfinished: %s", this);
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
                Map<String, Short> latest = ReleaseLevels.defaultsOf(ReleaseProfile.REFERENCE);
                isDone |=
                        cluster.nodes().stream()
                                .allMatch(node ->
                                        node.image().features().finalizedLevels().equals(latest));
            }
        }
        client.loop().schedule(STEP_MS, this::step);
    }

    private void replace(ClusterNode node) {
        if (fleet.isLost(node.id)) {
            // The registration of the older release rightly holds back the upgrade.
            isDone = true;
            return;
        }
        // A broker that has never registered cannot hold back an upgrade.
        if (!cluster.image()
                .brokers()
                .keySet()
                .containsAll(
                        setup.layout.brokerIds().stream()
                                .filter(id -> !fleet.isLost(id))
                                .toList())) {
            return;
        }
        if (node.release().equals(ReleaseProfile.REFERENCE)) {
            // Until it serves, the controller may have the registration of the older release.
            if (node.isServing()) {
                notes.accept("upgrade: " + node + " was replaced");
                toReplace.remove();
                pauseBeforeReplacement();
            }
            return;
        }
        node.install(ReleaseProfile.REFERENCE, checks);
        if (node.isServing()) {
            request(ReleaseLevels.defaultsOf(ReleaseProfile.REFERENCE));
            node.restart();
        }
    }

    private boolean isLostBeforeRegistration(ClusterNode node) {
        if (!setup.layout.isVoter(node.id) || !fleet.isLost(node.id)) {
            return false;
        }
        ControllerRegistration known = cluster.image().controllers().get(node.id);
        return known == null
                || !requireNonNull(known.supportedFeatures().get(MetadataVersion.FEATURE_NAME))
                        .contains(
                                metadataLevel(ReleaseLevels.defaultsOf(ReleaseProfile.REFERENCE)));
    }

    private void pauseBeforeReplacement() {
        pauseMs = random.nextLong(setup.faultsMs * 5 / 6 / setup.layout.nodes());
    }

    private void raiseLevels(Map<String, Short> levels) {
        short finalized = cluster.image().features().metadataVersionOrMinimum().level();
        if (finalized >= metadataLevel(levels)) {
            notes.accept("upgrade: finalized " + levels);
            toFinalize.remove();
            pauseMs = random.nextLong(PAUSE_BETWEEN_LEVELS_MS_MAX);
        } else {
            isDone |=
                    Exemption.VOTER_LOST_BEFORE_UPGRADE.appliesIf(
                            fleet.all().stream().anyMatch(this::isLostBeforeRegistration));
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
