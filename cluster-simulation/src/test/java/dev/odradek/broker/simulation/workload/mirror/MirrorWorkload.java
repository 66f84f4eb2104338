package dev.odradek.broker.simulation.workload.mirror;

import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Workload;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.MatchingReplicas;
import dev.odradek.broker.simulation.node.Timeline;
import dev.odradek.broker.simulation.workload.mirror.SourceCluster.Commit;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Mirrors a [SourceCluster] into the simulated cluster, and then stops the mirror: during the
/// faults or after them, as planned or with `--now`. A planned stop may have to unblock hanging
/// transactions, and may move one topic first, in which the group then reads on in the source.
public final class MirrorWorkload implements Workload {
    public static final NamedInvariant PLANNED_STOP_LOSES_NOTHING =
            NamedInvariant.of("PlannedStopLosesNothing");
    public static final NamedInvariant HALTS_ONLY_WITH_CAUSE =
            NamedInvariant.of("MirrorHaltsOnlyWithCause");
    public static final NamedInvariant CATCHES_UP = NamedInvariant.of("MirrorCatchesUp");

    private static final long CHECK_MS = 250;
    private static final int PLANNED_STOPS_MAX = 2;
    private static final long LAST_TRANSACTION_MS_MAX = 6_000;

    /// How long a copier waits for a lost response. The grace period of a halt begins only then.
    private static final long LOST_REQUEST_MS = 30_000;

    private final SimCluster cluster;
    private final SplittableRandom random;
    private final SourceCluster source;
    private final MirrorCommands commands;
    private final MirrorClients clients;
    private final boolean isPlanned;
    private final MatchingReplicas leaders =
            new MatchingReplicas((_, replica) ->
                    replica.isLeader()
                            && replica.topicPartition()
                                    .topic()
                                    .startsWith(ClusterPlan.MIRROR_PREFIX));
    private final Map<TopicPartition, MirroredPartition> copies = new TreeMap<>();
    private final Map<String, TopicMirror> mirrors = new TreeMap<>();
    private final Set<String> halted = new TreeSet<>();
    // The topics that were stopped with `--now`.
    private final Set<String> abandoned = new TreeSet<>();
    // The topics with hanging transactions, for which `unblock-groups` was run.
    private final Set<String> unblocked = new TreeSet<>();
    // The topic that a planned stop makes writable before the others.
    private @Nullable String firstTopic;
    // The report of the latest successful planned stop, until it is confirmed.
    private @Nullable StopReport report;
    // Whether every transaction that is still open in the source hangs.
    private boolean areTransactionsFinal;
    private int stops;
    private long metadataOffset;
    private boolean hasStopBegun;
    private boolean isEnded;

    public MirrorWorkload(SimCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.newRandom();
        this.source = new SourceCluster(cluster);
        this.commands = new MirrorCommands(cluster, source);
        this.clients =
                new MirrorClients(
                        cluster,
                        source,
                        this::copy,
                        topic -> abandoned.contains(topic) && !mirrors.containsKey(topic));
        this.isPlanned = random.nextBoolean();
        cluster.timeline.afterEachStep(this::inspect);
    }

    private MirroredPartition copy(TopicPartition name) {
        return copies.computeIfAbsent(name, _ -> new MirroredPartition(name, cluster, source));
    }

    private void inspect() {
        if (metadataOffset != cluster.durability.metadataOffset()) {
            metadataOffset = cluster.durability.metadataOffset();
            source.topics.keySet().forEach(this::inspectStage);
        }
        if (hasStopBegun
                && mirrors.values().stream()
                        .anyMatch(each -> each.stage() == TopicMirror.Stage.CLOSING)) {
            commands.maybeInterruptStop();
        }
        for (ClusterNode node : cluster.state.nodes()) {
            for (Partition each : leaders.on(node)) {
                cluster.durability.discardBefore(
                        cluster.durability.of(each), source.highestStart(each.topicPartition()));
                copy(each.topicPartition()).inspect(node, each.log());
            }
        }
    }

    private void inspectStage(String topic) {
        TopicMirror mirror = TopicMirror.of(cluster.durability.image(), topic);
        if (mirror == null) {
            mirrors.remove(topic);
            return;
        }
        mirrors.put(topic, mirror);
        if (!mirror.haltReason().isEmpty() && halted.add(topic)) {
            cluster.events.count(MirrorEvent.MIRROR_HALTED);
            ViolationException.check(
                    source.mayHalt(topic)
                            || Exemption.MIRROR_LOST_RECORDS.appliesIf(
                                    cluster.durability.hasLostIn(topic)),
                    HALTS_ONLY_WITH_CAUSE,
                    "%s has halted: %s",
                    topic,
                    mirror.haltReason());
        }
    }

    @Override
    public void begin() {
        cluster.note("mirror: the source has " + (source.isOld ? "old" : "current") + " versions");
        source.run();
        commands.begin();
        clients.begin();
        if (random.nextBoolean()) {
            cluster.scheduleUnlessHealed(
                    random.nextLong(cluster.setup.faultsMs / 3, cluster.setup.faultsMs),
                    this::beginStop);
        }
    }

    private void beginStop() {
        if (mirrors.isEmpty()) {
            return;
        }
        hasStopBegun = true;
        if (isPlanned) {
            source.freeze();
            cluster.operator.schedule(
                    random.nextLong(LAST_TRANSACTION_MS_MAX),
                    () -> {
                        if (random.nextInt(4) > 0) {
                            source.endTransactions();
                        }
                        areTransactionsFinal = true;
                    });
            if (random.nextBoolean()) {
                firstTopic =
                        mirrors.keySet().stream()
                                .filter(topic -> !source.mayDiffer(topic))
                                .findFirst()
                                .orElse(null);
            }
        }
        repeatStop();
    }

    /// Follows the manual: a failed stop is run again, and a topic that has halted or whose source
    /// has lost records needs `--now`.
    private void repeatStop() {
        if (isEnded) {
            return;
        }
        if (!commands.isStopping() && !mirrors.isEmpty() && isReportConfirmed()) {
            List<String> forced =
                    mirrors.keySet().stream()
                            .filter(topic ->
                                    !isPlanned
                                            || halted.contains(topic)
                                            || (source.mayDiffer(topic)
                                                    && stops >= PLANNED_STOPS_MAX))
                            .toList();
            abandoned.addAll(forced);
            if (!forced.isEmpty()) {
                commands.stopNow(
                        anyOf(forced), () -> cluster.events.count(MirrorEvent.STOPPED_NOW));
            } else if (firstTopic != null && mirrors.containsKey(firstTopic)) {
                stopFirst(firstTopic);
            } else {
                stopRest();
            }
        }
        cluster.operator.schedule(CHECK_MS, this::repeatStop);
    }

    /// Stops one topic without the group, whose output in the other topics may still be missing.
    private void stopFirst(String topic) {
        Selection groups =
                random.nextInt(3) == 0
                        ? Selection.of("mistyped")
                        : allExcept(List.of(SourceCluster.GROUP));
        stopAsPlanned(only(List.of(topic)), groups, MirrorEvent.STOPPED_IN_PART);
    }

    private void stopRest() {
        var topics = new ArrayList<>(source.topics.keySet());
        topics.removeAll(abandoned);
        if (firstTopic != null) {
            readOn(firstTopic);
            if (random.nextBoolean() || cluster.durability.hasLostIn(firstTopic)) {
                topics.remove(firstTopic);
            }
        }
        stops++;
        stopAsPlanned(only(topics), MirrorCommands.ALL, MirrorEvent.STOPPED_AS_PLANNED);
    }

    /// Lets the group finish a topic in the source that is already writable in the target.
    private void readOn(String topic) {
        for (SourceLog log : source.logs()) {
            long offset = log.lastStableOffset();
            if (log.name.topic().equals(topic)
                    && !(source.offsets.get(log.name) instanceof Commit last
                            && last.offset() >= offset)) {
                var commit = new Commit(offset, "late" + source.commitsByMetadata.size(), Map.of());
                source.commitsByMetadata.put(commit.metadata(), commit);
                source.offsets.put(log.name, commit);
            }
        }
    }

    private void stopAsPlanned(Selection topics, Selection groups, MirrorEvent success) {
        List<String> hanging =
                source.logs().stream()
                        .filter(log -> areTransactionsFinal && !log.openTransactions().isEmpty())
                        .map(log -> log.name.topic())
                        .toList();
        unblocked.addAll(hanging);
        commands.stopAsPlanned(
                topics,
                groups,
                hanging.isEmpty() ? null : anyOf(hanging),
                printed -> {
                    cluster.events.count(success);
                    report = printed;
                });
    }

    /// Whether no report is left to check. The next stop must wait for that, because it changes
    /// what the report is about. A report that stays wrong fails [#checkStopped].
    private boolean isReportConfirmed() {
        try {
            checkReport();
            return true;
        } catch (ViolationException _) {
            return false;
        }
    }

    private void checkReport() {
        if (report != null) {
            report.check(source, mirrors.keySet(), this::copy, clients);
            report = null;
        }
    }

    /// Selects topics by listing them, or by excluding all others.
    private Selection only(List<String> topics) {
        var others = new ArrayList<>(source.topics.keySet());
        others.removeAll(topics);
        return random.nextBoolean() || others.isEmpty() ? anyOf(topics) : allExcept(others);
    }

    private static Selection anyOf(List<String> names) {
        return Selection.of(String.join("|", names));
    }

    private static Selection allExcept(List<String> names) {
        return new Selection(MirrorCommands.ALL.included(), anyOf(names).included());
    }

    @Override
    public void end() {
        source.freeze();
    }

    @Override
    public void settle() {
        if (!hasStopBegun) {
            long lastTimeoutMs = cluster.clock.monotonicMs() + LOST_REQUEST_MS;
            cluster.timeline.awaitPassing(
                    CHECK_MS,
                    () -> lastTimeoutMs,
                    () -> source.logs().forEach(this::checkCaughtUp));
            cluster.events.count(MirrorEvent.MIRROR_CAUGHT_UP);
            beginStop();
        }
        cluster.timeline.awaitPassing(CHECK_MS, this::checkStopped);
        commands.end();
        cluster.timeline.awaitPassing(
                CHECK_MS,
                () -> {
                    checkStopped();
                    source.logs().forEach(this::checkWritable);
                });
        if (isPlanned) {
            // Nothing copies any more. This waits only for the client to read the offsets.
            cluster.timeline.awaitPassing(
                    CHECK_MS, () -> source.logs().forEach(this::checkComplete));
        }
        isEnded = true;
        clients.end();
    }

    private void checkCaughtUp(SourceLog log) {
        if (halted.contains(log.name.topic())) {
            return;
        }
        long start = cluster.durability.logStart(log.name);
        long end =
                cluster.durability.of(log.name).map(each -> each.lineage.committed()).orElse(-1L);
        ViolationException.check(
                end == log.end && start >= log.start,
                CATCHES_UP,
                "%s is copied from %d until %d; %s",
                log,
                start,
                end,
                commands);
        copy(log.name).checkLeadsTo(log.batches.isEmpty() ? null : log.batches.getLast(), start);
        ViolationException.check(
                !clients.isAheadOfSource(log.name),
                CATCHES_UP,
                "the group is not moved back to %s of %s; %s",
                source.offsets.get(log.name),
                log.name,
                commands);
    }

    private void checkStopped() {
        checkReport();
        ViolationException.check(
                mirrors.isEmpty() && !commands.isStopping(),
                Timeline.PROGRESS,
                "%s are still mirrors; %s",
                mirrors,
                commands);
    }

    private void checkWritable(SourceLog log) {
        ViolationException.check(
                clients.hasWritten(log.name) || cluster.durability.of(log.name).isEmpty(),
                Timeline.PROGRESS,
                "%s is not writable after the stop",
                log.name);
        copy(log.name).checkNoOpenTransaction();
    }

    private void checkComplete(SourceLog log) {
        MirroredPartition copy = copy(log.name);
        if (abandoned.contains(log.name.topic()) || copy.hasLost()) {
            return;
        }
        ViolationException.check(
                copy.copiedEnd() == log.end
                        && (!copy.hasOwnMarker() || unblocked.contains(log.name.topic())),
                PLANNED_STOP_LOSES_NOTHING,
                "%s is copied until %d%s; %s",
                log,
                copy.copiedEnd(),
                copy.hasOwnMarker() ? ", and a transaction was aborted" : "",
                commands);
        // A stop may name the group instead of copying a late offset, which StopReport checks.
        ViolationException.check(
                clients.hasOffsetOfSource(log.name)
                        || log.name.topic().equals(firstTopic)
                        || Exemption.SOURCE_LOST_RECORDS.appliesIf(
                                source.mayHalt(log.name.topic())),
                PLANNED_STOP_LOSES_NOTHING,
                "the group lacks %s of %s; %s",
                source.offsets.get(log.name),
                log.name,
                commands);
        copy.checkLeadsTo(
                log.batches.isEmpty() ? null : log.batches.getLast(),
                cluster.durability.logStart(log.name));
    }
}
