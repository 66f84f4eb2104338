package dev.odradek.broker.mirror.groups;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.broker.mirror.copy.CopyProgress;
import dev.odradek.broker.mirror.topics.MirroredTopics;
import dev.odradek.broker.mirror.topics.TopicFollower;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.metadata.TopicMirror.Stage;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Copies group offsets continuously, one snapshot ([GroupRound]) at a time. A snapshot is kept
/// until the mirrors have reached its end offsets, and is then committed, so that group offsets
/// advance even if the mirrors always lag.
public final class GroupFollower {
    /// The period at which the [OffsetsAge] is recorded grows with the topics, because each needs a
    /// record.
    private static final long RECORD_PERIOD_MS_PER_TOPIC = 20;

    private static final long RECORD_PERIOD_MIN_MS = 10_000;
    private static final long RECORD_PERIOD_MAX_MS = 60_000;

    private final RemoteCluster source;
    private final RemoteCluster target;
    private final Clock clock;
    private final Selection selection;
    private final TopicFollower topics;
    private final OffsetRenewal renewal;
    private final List<String> unreadable = new ArrayList<>();

    /// The producer ID shift of each mirror for which the pending snapshot of group offsets was
    /// read. It is random for each mirror, so it reveals a mirror that was deleted and created
    /// again.
    private Map<String, Long> shifts = Map.of();

    private @Nullable GroupRound pending;
    private List<String> leftOut = List.of();
    private Waivers waivers = Waivers.NONE;
    private boolean isWaiting;

    // The wall times before and after the pending snapshot was read.
    private long beganMs;
    private long readMs;

    /// The time before the latest snapshot was read that every group has received.
    private long completeMs;

    // The mirrors whose offsets' age was last recorded, and the monotonic time of that.
    private Map<String, Long> recordedShifts = Map.of();
    private long recordedMs;

    public GroupFollower(
            RemoteCluster source,
            RemoteCluster target,
            Clock clock,
            Selection selection,
            TopicFollower topics) {
        this.source = source;
        this.target = target;
        this.clock = clock;
        this.selection = selection;
        this.topics = topics;
        this.renewal = new OffsetRenewal(target, clock);
        this.completeMs = clock.wallMs();
    }

    /// Returns the age of the latest snapshot that was copied for all groups. Before the first, it
    /// returns the age of this instance.
    public long ageMs() {
        return Math.max(0, clock.wallMs() - completeMs);
    }

    /// Commits the pending snapshot of group offsets if the mirrors have reached it, or reads a new
    /// one if none is pending and valid.
    ///
    /// @return a line for each group that the latest commit left out, and the reason why the next
    ///   commit has to wait
    public CompletableFuture<List<String>> follow() {
        return readWaivers()
                .thenCompose(_ ->
                        pending != null && hasSameMirrors() && !isTruncated(pending)
                                ? completedFuture(pending)
                                : begin())
                .thenCompose(this::finish)
                .handle((_, failure) -> {
                    isWaiting = failure != null;
                    if (failure == null) {
                        return leftOut;
                    }
                    String reason = "Group offsets are waiting: " + MirrorException.reason(failure);
                    return concat(List.of(reason), leftOut);
                })
                .thenCompose(lines ->
                        isWaiting ? copyRewinds().thenApply(_ -> lines) : completedFuture(lines))
                .thenCompose(lines ->
                        renewal.renewIfDue(topics.mirrors().keySet(), waivers)
                                .thenApply(problems -> concat(lines, problems)));
    }

    /// Moves back the groups that were rewound in the source, although the snapshot has to wait. A
    /// lower offset skips no record. Problems are left for the snapshot's commit to report.
    private CompletableFuture<?> copyRewinds() {
        var unbounded = new TreeMap<TopicPartition, Long>();
        for (TopicPartition each : topics.copier().progress().keySet()) {
            if (topics.mirrors().get(each.topic()) instanceof TopicMirror mirror
                    && mirror.stage() == Stage.COPYING) {
                unbounded.put(each, Long.MAX_VALUE);
            }
        }
        return new RemoteGroups(source)
                .read(selection)
                .thenCompose(read -> {
                    renewal.onSourceRead(read.values());
                    var offsets = GroupRound.only(read.values(), unbounded::containsKey);
                    var latest = new GroupRound(offsets, Set.of(), unbounded);
                    return new OffsetCopier(source, target, latest).copyRewinds();
                })
                .thenApply(_ -> "")
                .exceptionally(MirrorException::reason);
    }

    /// Updates the waivers if they can matter. A failure keeps the known ones.
    private CompletableFuture<?> readWaivers() {
        if (topics.mirrors().isEmpty()) {
            waivers = Waivers.NONE;
        } else if (isWaiting || !waivers.isEmpty()) {
            return Waivers.read(target)
                    .exceptionally(_ -> waivers)
                    .thenAccept(read -> waivers = read);
        }
        return completedFuture(true);
    }

    private CompletableFuture<GroupRound> begin() {
        pending = null;
        beganMs = clock.wallMs();
        return new RemoteGroups(source)
                .read(selection)
                .thenCompose(read -> {
                    renewal.onSourceRead(read.values());
                    unreadable.clear();
                    read.errors()
                            .forEach((group, error) ->
                                    unreadable.add(
                                            "Group "
                                                    + group
                                                    + ": "
                                                    + OffsetsOutcome.unreadable(source, error)));
                    // Refresh the metadata after reading the offsets. The groups may have written
                    // their output to a topic or partition that was created just before they
                    // committed.
                    return source.refresh()
                            .thenCompose(_ ->
                                    GroupRound.of(read.values(), Set.of(), source, roundTopics()));
                });
    }

    private Set<String> roundTopics() {
        shifts = new TreeMap<>();
        Map<String, Stage> uncopied = Holdups.uncopied(source.view(), topics.mirrors());
        uncopied.forEach((name, stage) -> {
            if (!waivers.covers(name, stage)) {
                throw new MirrorException(
                        "Topic %s %s. %s"
                                .formatted(
                                        name,
                                        Holdups.condition(stage),
                                        Waivers.adviceForTopic(name)));
            }
        });
        for (String name : topics.expected()) {
            TopicMirror mirror = topics.mirrors().get(name);
            if (mirror == null) {
                throw new MirrorException("Topic " + name + " is not mirrored yet");
            }
            if (!uncopied.containsKey(name)) {
                shifts.put(name, mirror.producerShift());
            }
        }
        for (TopicPartition copied : topics.copier().progress().keySet()) {
            if (!uncopied.containsKey(copied.topic())
                    && copied.partition() >= source.view().partitionCount(copied.topic())) {
                throw new MirrorException("The source does not report " + copied);
            }
        }
        return shifts.keySet();
    }

    /// Whether the source now ends before an end offset of the snapshot `round`, so it has lost
    /// records and the mirrors may never reach that offset.
    private boolean isTruncated(GroupRound round) {
        return topics.copier().progress().entrySet().stream()
                .anyMatch(copy ->
                        copy.getValue().caughtUpMs() > readMs
                                && copy.getValue().sourceEnd()
                                        < round.ends().getOrDefault(copy.getKey(), -1L));
    }

    private boolean hasSameMirrors() {
        return shifts.entrySet().stream()
                .allMatch(shift -> {
                    TopicMirror mirror = topics.mirrors().get(shift.getKey());
                    return mirror != null
                            && mirror.stage() == Stage.COPYING
                            && mirror.producerShift() == shift.getValue()
                            && source.view().topics().containsKey(shift.getKey());
                });
    }

    private CompletableFuture<?> finish(GroupRound round) {
        if (pending == null) {
            pending = round;
            readMs = clock.wallMs();
            // Do not commit the new snapshot of group offsets yet: the copier must first catch up
            // with the source as of this time.
            return completedFuture(true);
        }
        // Check that the mirrors are still copying after reading their last stable offsets, because
        // the `stop` command also advances those, by aborting open transactions.
        return round.except(waivers)
                .requireStable(target)
                .thenCompose(_ -> waivers.requireOtherwiseStable(round, target))
                .thenCompose(
                        _ -> MirroredTopics.probe(target, round.ends().keySet(), ErrorCode.NONE))
                .thenCompose(copying -> {
                    copying.orThrow("copy to");
                    requireVerified(round);
                    pending = null;
                    return new OffsetCopier(source, target, round).copyAll(selection);
                })
                .thenCompose(outcome -> {
                    boolean isComplete = unreadable.isEmpty() && outcome.failed().isEmpty();
                    return (isComplete ? onComplete() : completedFuture(List.<String>of()))
                            .thenAccept(problems ->
                                    leftOut =
                                            concat(concat(unreadable, outcome.lines()), problems));
                });
    }

    /// Fails unless the copier has caught up with every partition since the snapshot `round` was
    /// read. Offsets alone prove nothing: a mirror can be long enough and yet hold records that the
    /// source has replaced.
    private void requireVerified(GroupRound round) {
        var progress = topics.copier().progress();
        for (TopicPartition partition : round.ends().keySet()) {
            CopyProgress copy = progress.get(partition);
            if (copy == null || copy.caughtUpMs() < readMs) {
                String cause =
                        copy == null || copy.obstacle() == null ? "" : ": " + copy.obstacle();
                throw new MirrorException(partition + " has not caught up with the source" + cause);
            }
        }
    }

    /// Records the age of the offsets on the target, if that is due. Returns why that has failed.
    private CompletableFuture<List<String>> onComplete() {
        completeMs = beganMs;
        long nowMs = clock.monotonicMs();
        long periodMs =
                Math.clamp(
                        shifts.size() * RECORD_PERIOD_MS_PER_TOPIC,
                        RECORD_PERIOD_MIN_MS,
                        RECORD_PERIOD_MAX_MS);
        if (shifts.equals(recordedShifts) && nowMs - recordedMs < periodMs) {
            return completedFuture(List.of());
        }
        return OffsetsAge.record(target, shifts.keySet(), selection, completeMs)
                .handle((_, failure) -> {
                    if (failure != null) {
                        return List.of(
                                "The age of the group offsets is not recorded. "
                                        + MirrorException.reason(failure));
                    }
                    recordedShifts = shifts;
                    recordedMs = nowMs;
                    return List.of();
                });
    }

    private static List<String> concat(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
