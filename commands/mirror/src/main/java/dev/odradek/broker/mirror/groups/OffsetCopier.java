package dev.odradek.broker.mirror.groups;

import static dev.odradek.broker.mirror.groups.Committed.NONE;
import static dev.odradek.broker.mirror.groups.OffsetsOutcome.OR_EXCLUDE;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.wire.TopicPartition;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives the target's groups the offsets of a [GroupRound]. It moves an offset back, or removes it,
/// only if the group has [nothing but copies][Committed#areCopies].
///
/// A snapshot can be older than a rewind, or than the one that another copier has committed. So
/// each change is confirmed: the source is read again after the target, and the commit replaces
/// only the offset that was read there. Use an instance once.
public final class OffsetCopier {
    private static final Logger LOG = LoggerFactory.getLogger(OffsetCopier.class);

    private final RemoteCluster target;
    private final RemoteGroups originals;
    private final GroupRound round;
    private final OffsetsOutcome outcome = new OffsetsOutcome();

    public OffsetCopier(RemoteCluster source, RemoteCluster target, GroupRound round) {
        this.target = target;
        this.originals = new RemoteGroups(source);
        this.round = round;
    }

    /// Copies the offsets, and removes those that the source no longer has.
    ///
    /// @param selection the groups for which the snapshot was read
    public CompletableFuture<OffsetsOutcome> copyAll(Predicate<String> selection) {
        if (round.ends().isEmpty()) {
            return completedFuture(outcome);
        }
        return new RemoteGroups(target)
                .names(selection)
                .handle((listed, failure) -> {
                    var groups = new TreeSet<>(round.offsets().keySet());
                    if (failure == null) {
                        groups.addAll(listed);
                    } else {
                        // One offline coordinator must not hold back the groups of the others.
                        LOG.debug(
                                "Deleted groups are not removed: {}",
                                MirrorException.reason(failure));
                    }
                    return groups;
                })
                .thenCompose(groups -> copy(groups, _ -> true));
    }

    /// Copies the offsets of a snapshot that omits some partitions of its groups.
    CompletableFuture<OffsetsOutcome> copyListed() {
        return copy(round.offsets().keySet(), change -> !change.isRemoval());
    }

    /// Copies only the offsets that are lower than the target's, which need not wait for records.
    CompletableFuture<OffsetsOutcome> copyRewinds() {
        return copy(round.offsets().keySet(), change -> change.isBackward() && !change.isRemoval());
    }

    private CompletableFuture<OffsetsOutcome> copy(
            Set<String> groups, Predicate<OffsetChange> isWanted) {
        var relevant = new HashSet<>(round.offsets().keySet());
        return new OffsetWriter(target, round.shareGroups(), outcome)
                .update(
                        groups,
                        (group, known) -> {
                            relevant.add(group);
                            var changes = changes(group, known);
                            changes.values().removeIf(isWanted.negate());
                            return changes;
                        },
                        this::confirm)
                .thenApply(_ -> {
                    // An unreadable group that only the target has is no obstacle to copying.
                    outcome.failed().keySet().retainAll(relevant);
                    return outcome;
                });
    }

    private Map<TopicPartition, OffsetChange> changes(
            String group, Map<TopicPartition, Committed> current) {
        var offsets = new TreeMap<>(round.offsets().getOrDefault(group, Map.of()));
        boolean mayMoveBack = Committed.areCopies(current.values());
        if (mayMoveBack) {
            current.keySet().stream()
                    .filter(round.ends()::containsKey)
                    .forEach(partition -> offsets.putIfAbsent(partition, NONE));
        }
        var changes = new TreeMap<TopicPartition, OffsetChange>();
        offsets.forEach((partition, wanted) -> {
            Committed known = current.getOrDefault(partition, NONE);
            if (wanted.offset() > round.ends().getOrDefault(partition, -1L)) {
                outcome.skipped()
                        .put(
                                group,
                                "Its offset on the source is beyond the end of %s. Reset it%s"
                                        .formatted(partition, OR_EXCLUDE));
            } else if (wanted.offset() < known.offset() && !mayMoveBack) {
                outcome.skipped()
                        .put(
                                group,
                                "It is ahead on the target in %s (offset %s, source %s), and would skip records. Reset it there with %s%s if it has moved"
                                        .formatted(
                                                partition,
                                                known.offset(),
                                                wanted.offset(),
                                                resetTool(round.shareGroups().contains(group)),
                                                OR_EXCLUDE));
            } else if (wanted.offset() != known.offset()
                    || (!known.isByConsumer() && !wanted.metadata().equals(known.metadata()))) {
                changes.put(partition, new OffsetChange(known, wanted.toCopy()));
            }
        });
        return changes;
    }

    static String resetTool(boolean isShareGroup) {
        return isShareGroup ? "kafka-share-groups.sh" : "kafka-consumer-groups.sh";
    }

    /// Reads the groups from the source again, and keeps the changes that still apply.
    private CompletableFuture<?> confirm(Map<String, Map<TopicPartition, OffsetChange>> planned) {
        if (planned.isEmpty()) {
            return completedFuture(true);
        }
        return originals
                .readFromCoordinators(List.copyOf(planned.keySet()))
                .thenAccept(latest -> {
                    latest.errors()
                            .forEach((group, error) ->
                                    outcome.failed()
                                            .put(
                                                    group,
                                                    OffsetsOutcome.unreadable("source", error)));
                    planned.keySet().retainAll(latest.values().keySet());
                    planned.replaceAll((group, changes) ->
                            confirmed(
                                    group, changes, latest.values().getOrDefault(group, Map.of())));
                });
    }

    private Map<TopicPartition, OffsetChange> confirmed(
            String group,
            Map<TopicPartition, OffsetChange> changes,
            Map<TopicPartition, Committed> latest) {
        var confirmed = new TreeMap<TopicPartition, OffsetChange>();
        changes.forEach((partition, change) -> {
            if (isConfirmed(change, latest.getOrDefault(partition, NONE))) {
                confirmed.put(partition, change);
            } else {
                outcome.overtaken().add(group);
            }
        });
        return confirmed;
    }

    /// @param latest the offset that the source had after the target was read
    private static boolean isConfirmed(OffsetChange change, Committed latest) {
        if (change.isRemoval()) {
            return latest.offset() < 0;
        }
        return change.isBackward()
                ? latest.offset() < change.from().offset()
                : latest.offset() >= change.to().offset();
    }
}
