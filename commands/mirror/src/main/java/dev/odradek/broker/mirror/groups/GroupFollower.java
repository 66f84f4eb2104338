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
    private final RemoteCluster source;
    private final RemoteCluster target;
    private final Clock clock;
    private final Selection selection;
    private final TopicFollower topics;
    private final List<String> unreadable = new ArrayList<>();

    /// The producer ID shift of each mirror for which the pending snapshot of group offsets was
    /// read. It is random for each mirror, so it reveals a mirror that was deleted and created
    /// again.
    private Map<String, Long> shifts = Map.of();

    private @Nullable GroupRound pending;
    private List<String> leftOut = List.of();
    private long readMs;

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
    }

    /// Commits the pending snapshot of group offsets if the mirrors have reached it, or reads a new
    /// one if none is pending and valid.
    ///
    /// @return a line for each group that the latest commit left out, and the reason why the next
    ///   commit has to wait
    public CompletableFuture<List<String>> follow() {
        CompletableFuture<GroupRound> round =
                pending != null && hasSameMirrors() && !isTruncated(pending)
                        ? completedFuture(pending)
                        : begin();
        return round.thenCompose(this::finish)
                .exceptionally(failure -> {
                    String reason = "Group offsets are waiting: " + MirrorException.reason(failure);
                    return Stream.concat(Stream.of(reason), leftOut.stream()).toList();
                });
    }

    private CompletableFuture<GroupRound> begin() {
        pending = null;

        return new RemoteGroups(source)
                .read(selection)
                .thenCompose(read -> {
                    unreadable.clear();
                    read.errors()
                            .forEach((group, error) ->
                                    unreadable.add(
                                            "Group "
                                                    + group
                                                    + ": Cannot read its offsets on the source: "
                                                    + error));
                    // Refresh the metadata after reading the offsets. The groups may have written
                    // their output to a topic or partition that was created just before they
                    // committed.
                    return source.refresh()
                            .thenCompose(_ -> GroupRound.of(read.values(), source, roundTopics()));
                });
    }

    private Set<String> roundTopics() {
        shifts = new TreeMap<>();
        for (String name : topics.expected()) {
            TopicMirror mirror = topics.mirrors().get(name);
            if (mirror == null || mirror.stage() != Stage.COPYING) {
                throw new MirrorException(
                        "Topic "
                                + name
                                + " is "
                                + (mirror == null ? "not mirrored yet" : mirror.stage()));
            }
            shifts.put(name, mirror.producerShift());
        }
        for (TopicPartition copied : topics.copier().progress().keySet()) {
            if (copied.partition() >= source.view().partitionCount(copied.topic())) {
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
                            && mirror.producerShift() == shift.getValue();
                });
    }

    private CompletableFuture<List<String>> finish(GroupRound round) {
        if (pending == null) {
            pending = round;
            readMs = clock.wallMs();
            // Do not commit the new snapshot of group offsets yet: the copier must first catch up
            // with the source as of this time.
            return completedFuture(leftOut);
        }
        // Check that the mirrors are still copying after reading their last stable offsets, because
        // the `stop` command also advances those, by aborting open transactions.
        return round.requireStable(target)
                .thenCompose(
                        _ -> MirroredTopics.probe(target, round.ends().keySet(), ErrorCode.NONE))
                .thenCompose(copying -> {
                    copying.orThrow("copy to");
                    requireVerified(round);
                    pending = null;
                    return round.commit(target);
                })
                .thenApply(problems -> {
                    leftOut = Stream.concat(unreadable.stream(), problems.stream()).toList();
                    return leftOut;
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
                throw new MirrorException(partition + " has not caught up with the source");
            }
        }
    }
}
