package dev.odradek.broker.mirror;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.RemoteMetadata;
import dev.odradek.broker.mirror.cluster.Retry;
import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.broker.mirror.cluster.StopWarning;
import dev.odradek.broker.mirror.cluster.TopicConfigs;
import dev.odradek.broker.mirror.compare.StopMarkers;
import dev.odradek.broker.mirror.groups.DoubtfulOffsets;
import dev.odradek.broker.mirror.groups.GroupRound;
import dev.odradek.broker.mirror.groups.OffsetWriter;
import dev.odradek.broker.mirror.groups.OffsetsAge;
import dev.odradek.broker.mirror.groups.RemoteGroups;
import dev.odradek.broker.mirror.groups.StopPoints;
import dev.odradek.broker.mirror.topics.MirroredTopics;
import dev.odradek.broker.mirror.topics.StopAttempt;
import dev.odradek.broker.mirror.topics.TopicFollower;
import dev.odradek.broker.mirror.topics.UnfinishedTransaction;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Stops mirrors: ends their copying, and makes them ordinary writable topics. An interrupted stop
/// is finished by running another, and copier processes may keep running meanwhile. Use an instance
/// once, on the clusters' event loop.
public final class MirrorStop {

    /// @param topics the topics that were mirrors, and are now writable
    /// @param warnings everything that the stop has left behind, or could not check
    /// @param offsetsAges empty after a planned stop, which copies the latest offsets
    public record Result(
            List<String> topics, List<StopWarning> warnings, List<OffsetsAge> offsetsAges) {}

    /// How long a step is retried whose failure only causes a warning.
    private static final long OPTIONAL_TIMEOUT_MS = 5_000;

    private static final String STILL_READ_ONLY =
            "Some mirrors are still read-only, so repeat the stop";
    private static final String NO_STOP_POINTS =
            "A later stop cannot copy the offsets of groups that read on in the source";

    private final RemoteCluster target;
    private final Clock clock;
    private final Selection selection;
    private final Retry retry;
    private final Consumer<UnfinishedTransaction> onAbort;
    private final Map<String, TopicMirror> chosen = new TreeMap<>();
    private final Set<UnfinishedTransaction> aborted = new HashSet<>();
    private final List<StopWarning> warnings = new ArrayList<>();
    private final Map<TopicPartition, Long> finalEnds = new TreeMap<>();
    private List<OffsetsAge> offsetsAges = List.of();
    private List<StopWarning> doubtfulGroups = List.of();

    /// @param timeoutMs how long each step is retried
    /// @param onWaiting receives the reasons for waiting
    /// @param onAbort called once for each open transaction, before it is aborted. Reporting it
    ///   later could lose it, because the next `stop` command cannot list what an interrupted one
    ///   has aborted
    public MirrorStop(
            RemoteCluster target,
            Clock clock,
            Selection topics,
            long timeoutMs,
            Consumer<String> onWaiting,
            Consumer<UnfinishedTransaction> onAbort) {
        this.target = target;
        this.clock = clock;
        this.selection = topics;
        this.retry = new Retry(target.loop(), clock, timeoutMs, onWaiting);
        this.onAbort = onAbort;
    }

    /// Stops the mirrors with the records and offsets that they have now, without contacting the
    /// source. Nothing that concerns groups can delay or fail that.
    ///
    /// @param groups the groups whose offsets are checked, and whose retention is restarted
    public CompletableFuture<Result> now(Selection groups) {
        return step(
                        "No mirror was stopped",
                        () -> MirroredTopics.read(target, selection).thenAccept(this::choose))
                // The first attempt to make the mirrors writable uses the mirror states that were
                // just read. Only retries read them again.
                .thenCompose(_ -> attempt(chosen).exceptionallyCompose(_ -> makeWritable()))
                .thenCompose(_ -> awaitWritable())
                .thenRun(this::warnOfTopics)
                .thenCompose(_ ->
                        CompletableFuture.allOf(
                                optionally(NO_STOP_POINTS, this::recordStopPoints),
                                optionally(
                                        "The age of the group offsets is unknown",
                                        this::readOffsetsAges),
                                optionally(
                                        "Group offsets may expire early, because their retention was not restarted",
                                        () -> checkAndRenewOffsets(groups))))
                .thenApply(_ -> {
                    warnings.addAll(doubtfulGroups);
                    return result();
                });
    }

    private void warnOfTopics() {
        for (String expression : selection.unmatched(target.view().topics().keySet())) {
            warnings.add(StopWarning.unmatched("topic", expression));
        }
        warnOfExclusions(target.view());
        chosen.forEach((name, mirror) -> {
            if (!mirror.haltReason().isEmpty()) {
                warnings.add(
                        StopWarning.topic(name, List.of(), "had halted: " + mirror.haltReason()));
            }
        });
    }

    private void warnOfExclusions(RemoteMetadata view) {
        var included = new Selection(selection.included(), List.of());
        for (String name : MirroredTopics.select(view, included)) {
            if (selection.excludes(name)) {
                String text = "is excluded, so it was neither compared nor stopped";
                warnings.add(StopWarning.topic(name, List.of(), text));
            }
        }
    }

    /// Includes the topics that an earlier [#now] has made writable, because it may have been
    /// interrupted before it reported them.
    private CompletableFuture<?> readOffsetsAges() {
        return OffsetsAge.read(target)
                .thenAccept(copies -> {
                    var topics = new TreeSet<>(chosen.keySet());
                    copies.keySet().stream().filter(selection).forEach(topics::add);
                    offsetsAges = OffsetsAge.of(topics, copies);
                });
    }

    private CompletableFuture<?> checkAndRenewOffsets(Selection groups) {
        var reader = new RemoteGroups(target);
        return reader.read(groups)
                .thenCompose(read -> {
                    doubtfulGroups = DoubtfulOffsets.warnings(read.values(), chosen.keySet());
                    Set<String> topics =
                            Set.copyOf(MirroredTopics.select(target.view(), selection));
                    var offsets =
                            GroupRound.only(read.values(), each -> topics.contains(each.topic()));
                    return OffsetWriter.renew(target, offsets)
                            .thenAccept(outcome -> {
                                outcome.requireComplete();
                                read.orThrow("read the target's offsets of group");
                            });
                })
                .thenRun(() ->
                        RemoteGroups.unmatched(groups, reader.listed())
                                .forEach(each ->
                                        warnings.add(StopWarning.unmatched("group", each))));
    }

    /// Records the stop points without the source. If a mirror was already closing, the abort
    /// markers at its end may be those of an interrupted stop, so none of them counts as copied.
    private CompletableFuture<?> recordStopPoints() {
        return StopMarkers.exclude(
                        target,
                        clock,
                        finalEnds,
                        each ->
                                requireNonNull(chosen.get(each.topic())).stage()
                                                == TopicMirror.Stage.CLOSING
                                        ? 0
                                        : Long.MAX_VALUE)
                .thenCompose(ends -> StopPoints.record(target, chosen, ends));
    }

    /// Copies what is missing, and stops the mirrors once they equal an idle source.
    ///
    /// @param groups the groups whose offsets are copied. All others are only compared
    public CompletableFuture<Result> planned(RemoteCluster source, Selection groups) {
        var topics = new TopicFollower(source, target, clock, selection, 0, null, null);
        var copy = new FinalCopy(source, target, clock, topics, selection, groups);
        return step("No mirror was stopped", () -> copy.catchUp().thenAccept(this::choose))
                .whenComplete((_, _) -> topics.close())
                .thenCompose(_ ->
                        step(
                                "The mirrors are still read-only, and may no longer be copied",
                                () ->
                                        remaining()
                                                .thenCompose(copy::close)
                                                .thenAccept(finalEnds::putAll)))
                .thenCompose(_ ->
                        optionally(
                                NO_STOP_POINTS, () -> StopPoints.record(target, chosen, finalEnds)))
                .thenCompose(_ -> makeWritable())
                .thenCompose(_ -> awaitWritable())
                .thenCompose(_ ->
                        step(
                                "The topics are writable, but may be incomplete",
                                copy::requireUnchanged))
                .thenCompose(_ -> eraseOffsetsAges())
                .thenApply(_ -> {
                    warnOfExclusions(source.view());
                    warnings.addAll(copy.warnings());
                    return result();
                });
    }

    /// Keeps a later [#now] from reporting the age of a copy that this stop has superseded. A
    /// [MirrorException] only makes that report too cautious, so it is ignored.
    private CompletableFuture<?> eraseOffsetsAges() {
        return OffsetsAge.erase(target, chosen.keySet())
                .thenApply(_ -> "")
                .exceptionally(MirrorException::reason);
    }

    private void choose(Map<String, TopicMirror> mirrors) {
        if (MirroredTopics.select(target.view(), selection).isEmpty()) {
            throw new MirrorException("No topic of the target matches " + selection, true);
        }
        chosen.putAll(mirrors);
    }

    /// Returns the latest states of the mirrors to stop that are not stopped yet. For a mirror that
    /// was deleted and created again meanwhile, returns the old state, so that the controller
    /// rejects the attempt to stop the new mirror.
    private CompletableFuture<Map<String, TopicMirror>> remaining() {
        return target.refresh()
                .thenCompose(_ -> TopicConfigs.read(target, chosen.keySet()))
                .thenApply(read -> {
                    var configs = read.orThrow("read the target's configs of topic");
                    var remaining = new TreeMap<String, TopicMirror>();
                    chosen.forEach((name, old) -> {
                        if (requireNonNull(configs.get(name)).mirror()
                                instanceof TopicMirror latest) {
                            remaining.put(name, old.mayBecome(latest) ? latest : old);
                        }
                    });
                    return remaining;
                });
    }

    private CompletableFuture<Boolean> makeWritable() {
        return step(STILL_READ_ONLY, () -> remaining().thenCompose(this::attempt));
    }

    private CompletableFuture<Boolean> attempt(Map<String, TopicMirror> mirrors) {
        var attempt = new StopAttempt(target, mirrors);
        // Keep the first ends, because later ones include the markers of aborted transactions.
        return attempt.finish(this::reportOnce)
                .whenComplete((_, _) -> attempt.ends().forEach(finalEnds::putIfAbsent))
                .thenApply(_ -> true);
    }

    private void reportOnce(UnfinishedTransaction open) {
        if (aborted.add(open)) {
            onAbort.accept(open);
        }
    }

    /// Waits until every partition leader knows that the topics are writable, because producers do
    /// not retry a write that a leader rejects as read-only.
    private CompletableFuture<Boolean> awaitWritable() {
        return step(STILL_READ_ONLY, () -> target.refresh().thenCompose(this::requireWritable));
    }

    private CompletableFuture<?> requireWritable(RemoteMetadata view) {
        return MirroredTopics.probe(target, view.partitions(chosen.keySet()), CopyWrite.NOT_COPYING)
                .thenAccept(probed -> probed.orThrow("confirm the stop of"));
    }

    /// Runs one step of the stop, with retries.
    ///
    /// @param state the start of the error message: the state in which a failure leaves the topics
    private CompletableFuture<Boolean> step(String state, Supplier<CompletableFuture<?>> attempt) {
        return retry.run(() -> attempt.get().thenApply(_ -> true))
                .exceptionally(failure -> {
                    throw new MirrorException(state + ". " + MirrorException.reason(failure));
                });
    }

    /// Runs a step that the stop can do without, with brief retries.
    ///
    /// @param consequence the start of the warning if the step fails
    private CompletableFuture<?> optionally(
            String consequence, Supplier<CompletableFuture<?>> attempt) {
        return new Retry(target.loop(), clock, OPTIONAL_TIMEOUT_MS, _ -> {})
                .run(() -> attempt.get().thenApply(_ -> true))
                .exceptionally(failure ->
                        warnings.add(
                                StopWarning.general(
                                        consequence + ". " + MirrorException.reason(failure))));
    }

    private Result result() {
        return new Result(List.copyOf(chosen.keySet()), List.copyOf(warnings), offsetsAges);
    }
}
