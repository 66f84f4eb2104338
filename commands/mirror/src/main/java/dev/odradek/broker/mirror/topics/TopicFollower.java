package dev.odradek.broker.mirror.topics;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.RemoteMetadata;
import dev.odradek.broker.mirror.cluster.Results;
import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.broker.mirror.cluster.TopicConfigs;
import dev.odradek.broker.mirror.copy.CopiedTopic;
import dev.odradek.broker.mirror.copy.RecordCopier;
import dev.odradek.broker.mirror.copy.TombstoneRetention;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.metadata.TopicMirror.Stage;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the matching mirrors in step with the source's topics, and feeds them to a [RecordCopier].
/// Each call of [#follow] starts from what both clusters report, so any number of instances can run
/// at once.
public final class TopicFollower implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TopicFollower.class);

    private static final long CAUGHT_UP_PERIOD_MS = 60_000;
    private static final long CAUGHT_UP_PERIOD_MIN_MS = 5_000;

    /// How long a topic may be missing from a cluster's metadata before that is believed. Brokers
    /// learn of new topics late, and with ZooKeeper they briefly know none after a restart.
    private static final long MISSING_TOPIC_GRACE_MS = 30_000;

    private final RemoteCluster source;
    private final RemoteCluster target;
    private final Clock clock;
    private final Selection selection;
    private final @Nullable RandomGenerator random;
    private final @Nullable Short replicationFactor;
    private final RecordCopier copier;
    private final Map<String, CopiedTopic> copied = new TreeMap<>();

    /// The states of the mirrors that this process has moved to [Stage#HALTED], until the target's
    /// configs show that stage.
    private final Map<String, TopicMirror> halts = new TreeMap<>();

    /// For each source topic that is missing, the time since which every [#follow] has confirmed
    /// that.
    private final Map<String, Long> missingSinceMs = new TreeMap<>();

    /// For each topic that was created on the target but is missing from its brokers' metadata, the
    /// time at which that was first noticed.
    private final Map<String, Long> unseenSinceMs = new TreeMap<>();

    /// The topics that this process has seen change from mirrors to ordinary topics. They are not
    /// mirrored again if they are deleted on the target.
    private final Set<String> stopped = new HashSet<>();

    private final Map<String, TombstoneRetention> tombstones = new HashMap<>();
    private Map<String, Map<String, Optional<String>>> proposedConfigs = Map.of();
    private Results<String, TopicConfigs> targetConfigs = new Results<>();
    private SortedMap<String, TopicMirror> mirrors = new TreeMap<>();
    private TopicChanges lastRound;

    /// @param random chooses the distance by which each new mirror shifts producer IDs; null to
    ///   create no mirrors
    /// @param replicationFactor of new mirrors; null to derive it from each source topic
    public TopicFollower(
            RemoteCluster source,
            RemoteCluster target,
            Clock clock,
            Selection selection,
            long bytesPerSecond,
            @Nullable RandomGenerator random,
            @Nullable Short replicationFactor) {
        this.source = source;
        this.target = target;
        this.clock = clock;
        this.selection = selection;
        this.random = random;
        this.replicationFactor = replicationFactor;
        this.copier = new RecordCopier(source, target, clock, bytesPerSecond, this::onHalt);
        this.lastRound = new TopicChanges(source, target, replicationFactor);
    }

    public RecordCopier copier() {
        return copier;
    }

    /// The mirrors that match the selection, as of the latest [#follow].
    public SortedMap<String, TopicMirror> mirrors() {
        return Collections.unmodifiableSortedMap(mirrors);
    }

    /// Returns the reasons why the latest [#follow] could not bring mirrors in line with their
    /// source topics, such as in their partition counts. The copying of records is not included.
    public List<String> obstacles() {
        return lastRound.obstacles.entrySet().stream()
                .map(each -> "Topic " + each.getKey() + ": " + each.getValue())
                .toList();
    }

    /// Whether mirrors were created recently that the target's metadata does not list yet. The
    /// first [#follow] that finds them there starts to copy them.
    public boolean hasCreated() {
        return unseenSinceMs.values().stream().anyMatch(this::isRecent);
    }

    /// Returns the source topics that match the selection and are mirrored, or have yet to be.
    public List<String> expected() {
        return MirroredTopics.select(source.view(), selection).stream()
                .filter(name -> !isOrdinary(name))
                .toList();
    }

    /// Returns the matching source topics whose names belong to ordinary topics of the target.
    public List<String> skipped() {
        return MirroredTopics.select(source.view(), selection).stream()
                .filter(this::isOrdinary)
                .toList();
    }

    private boolean isOrdinary(String name) {
        return !mirrors.containsKey(name)
                && (stopped.contains(name) || targetConfigs.values().containsKey(name));
    }

    /// Compares the topics of both clusters once, and updates the mirrors. Pending changes to
    /// [Stage#HALTED] are stored on the target before the source is read, because the source may be
    /// unreachable.
    public CompletableFuture<?> follow() {
        return MirroredTopics.configs(target, selection)
                .thenAccept(this::onTargetConfigs)
                .thenCompose(_ -> MirroredTopics.store(target, new TreeMap<>(halts)))
                .thenCompose(_ -> MirroredTopics.configs(source, selection))
                .thenCompose(this::reconcile)
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        missingSinceMs.clear();
                    }
                });
    }

    private void onTargetConfigs(Results<String, TopicConfigs> configs) {
        mirrors.keySet().stream().filter(configs.values()::containsKey).forEach(stopped::add);
        targetConfigs = configs;
        mirrors = MirroredTopics.mirrors(configs.values());
        stopped.removeAll(mirrors.keySet());
        tombstones
                .keySet()
                .removeIf(
                        name -> !mirrors.containsKey(name) && !configs.errors().containsKey(name));
        halts.entrySet()
                .removeIf(halt -> {
                    TopicMirror stored = mirrors.get(halt.getKey());
                    return stored == null
                            ? stopped.contains(halt.getKey())
                            : stored.stage() != Stage.COPYING || !stored.mayBecome(halt.getValue());
                });
        halts.forEach(mirrors::replace);
    }

    private void onHalt(String name, String reason) {
        CopiedTopic topic = copied.get(name);
        if (topic != null) {
            halt(name, topic.mirror().halted(reason));
        }
    }

    private void halt(String name, TopicMirror halted) {
        LOG.error("Mirror {} has halted: {}", name, halted.haltReason());
        halts.put(name, halted);
        mirrors.computeIfPresent(name, (_, known) -> known.mayBecome(halted) ? halted : known);
        // Store the HALTED stage at once, because a restarted copier may not detect its cause
        // again. If this request fails, follow() repeats it.
        var _ = MirroredTopics.store(target, Map.of(name, halted));
    }

    private CompletableFuture<?> reconcile(Results<String, TopicConfigs> originals) {
        var changes = new TopicChanges(source, target, replicationFactor);
        var suspects = new TreeMap<String, TopicMirror>();
        var proposed = new TreeMap<String, Map<String, Optional<String>>>();
        RemoteMetadata view = source.view();
        for (String name : expected()) {
            TopicConfigs original = originals.values().get(name);
            var error = originals.errors().getOrDefault(name, targetConfigs.errors().get(name));
            if (original == null || error != null) {
                changes.obstacles.put(
                        name,
                        "Cannot read its configs on the "
                                + (original == null ? source : target)
                                + ": "
                                + requireNonNullElse(error, "It is new"));
            } else if (!mirrors.containsKey(name)) {
                if (random != null) {
                    changes.create(name, view, original, random, clock.wallMs());
                } else {
                    changes.obstacles.put(
                            name,
                            "It has no mirror. Copy it with 'run', or add it to --exclude-topics");
                }
            }
        }

        copied.clear();
        for (var entry : mirrors.entrySet()) {
            String name = entry.getKey();
            TopicMirror mirror = entry.getValue();
            // The selection may also match mirrors of other clusters, which have their own
            // copiers.
            boolean isOurs = mirror.sourceClusterId().equals(view.clusterId());
            if (!isOurs && view.topics().containsKey(name)) {
                changes.obstacles.put(
                        name,
                        "It mirrors cluster %s, but the source is cluster %s. Correct --source or --topics"
                                .formatted(mirror.sourceClusterId(), view.clusterId()));
            }
            if (!isOurs || mirror.stage() == Stage.HALTED) {
                continue;
            }
            TopicConfigs original = originals.values().get(name);
            String mismatch =
                    SourceIdentity.mismatch(view, name, mirror, target.view().partitionCount(name));
            if (mismatch != null) {
                changes.obstacles.put(
                        name, mismatch + ", unless metadata is stale or permissions are missing");
                suspects.put(name, mirror);
            } else if (original != null && mirror.stage() == Stage.COPYING) {
                TopicMirror next = followState(name, mirror, original, changes);
                proposed.put(name, followConfigs(name, next, original, changes));
            }
        }
        proposedConfigs = proposed;
        suspects.values().removeIf(mirror -> mirror.stage() != Stage.COPYING);
        copier.copy(List.copyOf(copied.values()));
        copier.leaveUncopied(uncopied());
        return changes.apply()
                .whenComplete((_, _) -> onApplied(changes))
                .thenCompose(_ -> SourceIdentity.confirm(source, suspects, target.view()))
                .thenAccept(this::onMismatches);
    }

    /// Returns the topics of the source, also deleted ones, whose records should be copied but are
    /// not.
    private Set<String> uncopied() {
        var names = new HashSet<>(expected());
        mirrors.forEach((name, mirror) -> {
            if (mirror.stage() == Stage.CLOSING) {
                names.remove(name);
            } else if (mirror.sourceClusterId().equals(source.view().clusterId())) {
                names.add(name);
            }
        });
        names.removeAll(copied.keySet());
        return names;
    }

    private void onApplied(TopicChanges changes) {
        lastRound = changes;
        unseenSinceMs.keySet().retainAll(changes.unseen);
        for (String name : changes.unseen) {
            if (!isRecent(unseenSinceMs.computeIfAbsent(name, _ -> clock.monotonicMs()))) {
                changes.obstacles.put(
                        name,
                        "It exists on the target, but is not listed there. Check the Describe permission");
            }
        }
    }

    private boolean isRecent(long sinceMs) {
        return clock.monotonicMs() - sinceMs < MISSING_TOPIC_GRACE_MS;
    }

    private void onMismatches(Map<String, TopicMirror> confirmed) {
        long nowMs = clock.monotonicMs();
        missingSinceMs.keySet().retainAll(confirmed.keySet());
        confirmed.forEach((name, halted) -> {
            if (source.view().topics().containsKey(name)
                    || !isRecent(missingSinceMs.computeIfAbsent(name, _ -> nowMs))) {
                halt(name, halted);
            }
        });
    }

    private TopicMirror followState(
            String name, TopicMirror mirror, TopicConfigs original, TopicChanges changes) {
        int partitions = target.view().partitionCount(name);
        Map<String, String> own = ownConfigs(name);
        TombstoneRetention retention =
                tombstones.computeIfAbsent(name, _ -> new TombstoneRetention());
        retention.onSource(original.values(), clock.wallMs());
        retention.onMirror(own, clock.wallMs());
        copied.put(name, new CopiedTopic(name, partitions, mirror, retentionMs(own), retention));
        TopicMirror next = mirror.withMaxMessageBytes(CopiedConfigs.sizeLimit(original));
        if (!next.equals(mirror)) {
            changes.obstacles.put(name, "Its new size limit is being copied");
        }
        // Use the time at which the copy was last complete only if the previous follow() also
        // copied this topic.
        // Otherwise it may still belong to a deleted mirror with the same name.
        long caughtUpMs =
                proposedConfigs.containsKey(name) ? copier.caughtUpMs(name) : TopicMirror.NEVER;
        if (source.view().partitionCount(name) > partitions) {
            changes.obstacles.put(name, "Its new partitions are being created");
            changes.partitionCounts.put(name, source.view().partitionCount(name));
        } else if (caughtUpMs - mirror.caughtUpMs()
                        >= caughtUpPeriodMs(CopiedConfigs.tombstoneRetentionMs(original))
                || (mirror.caughtUpMs() < raisedMs(name) && caughtUpMs >= raisedMs(name))) {
            next = next.caughtUp(caughtUpMs);
        }
        if (!next.equals(mirror) || changes.partitionCounts.containsKey(name)) {
            changes.states.put(name, next);
        }
        return next;
    }

    /// Returns the configs that a mirror has taken from its source.
    private Map<String, String> ownConfigs(String name) {
        TopicConfigs configs = requireNonNull(targetConfigs.values().get(name));
        var own = new HashMap<String, String>();
        configs.overrides().forEach(key -> own.compute(key, (_, _) -> configs.values().get(key)));
        return own;
    }

    /// Returns the age at which these configs let records expire, or -1 for never.
    private static long retentionMs(Map<String, String> configs) {
        return configs.getOrDefault("cleanup.policy", "").contains("delete")
                ? Long.parseLong(configs.getOrDefault("retention.ms", "-1").strip())
                : -1;
    }

    /// See [TombstoneRetention#raisedMs].
    private long raisedMs(String name) {
        return requireNonNull(tombstones.get(name)).raisedMs(ownConfigs(name));
    }

    /// Returns how often a mirror's catch-up time is stored in its state. The period aims at one
    /// metadata record per second for all topics together, but is at most four minutes, so that the
    /// alert OdradekMirrorCopierMissing does not fire. It can be shorter for a compacted topic,
    /// which a restarted copier may move to [Stage#HALTED] if the stored time is too old.
    private long caughtUpPeriodMs(long tombstoneRetentionMs) {
        long periodMs =
                Math.clamp(mirrors.size() * 1_000L, CAUGHT_UP_PERIOD_MS, 4 * CAUGHT_UP_PERIOD_MS);
        return tombstoneRetentionMs < 0
                ? periodMs
                : Math.clamp(tombstoneRetentionMs / 10, CAUGHT_UP_PERIOD_MIN_MS, periodMs);
    }

    /// Returns the config changes that a mirror needs, and applies them only if the previous
    /// [#follow] found the same ones. If the source topic was recreated, the mirror then reaches
    /// [Stage#HALTED] before the new topic's shorter retention can delete the only copy of the old
    /// records.
    private Map<String, Optional<String>> followConfigs(
            String name, TopicMirror mirror, TopicConfigs original, TopicChanges changes) {
        var proposed =
                new TreeMap<>(
                        CopiedConfigs.changes(
                                original, requireNonNull(targetConfigs.values().get(name))));
        if (mirror.caughtUpMs() < raisedMs(name)
                && proposed.containsKey(TombstoneRetention.CONFIG)) {
            // The mirror's value tells a restarted copier that tombstones may have expired sooner.
            proposed.remove(TombstoneRetention.CONFIG);
            changes.obstacles.put(
                    name,
                    "Its higher delete.retention.ms is copied when its records have caught up");
        }
        if (!proposed.isEmpty()) {
            changes.obstacles.put(name, "Its configs " + proposed.keySet() + " are being copied");
            if (proposed.equals(proposedConfigs.get(name))) {
                var fenced = new TreeMap<>(proposed);
                fenced.put(TopicMirror.CONFIG, Optional.of(mirror.toString()));
                changes.configs.put(name, fenced);
            }
        }
        return proposed;
    }

    @Override
    public void close() {
        copier.close();
    }
}
