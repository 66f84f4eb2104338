package dev.odradek.broker.mirror.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.broker.mirror.cluster.VirtualLoop;
import dev.odradek.metadata.TopicMirror;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A source with the empty topic `orders`, and a target with its mirror.
class MirroredPair {
    static final long TIMEOUT_MS = 10_000;

    private static final long STEP_MS = 10;
    private static final long DURATION_MS_MAX = 3_600_000;

    final VirtualLoop loop = new VirtualLoop();
    final StoredCluster source = new StoredCluster(loop, true);
    final StoredCluster target = new StoredCluster(loop, false);
    final StoredCluster.Topic sourceTopic = source.create("orders", 1);
    final StoredCluster.Topic targetTopic = target.create("orders", 1);
    final StoredLog original = sourceTopic.logs.getFirst();
    final StoredLog copy = targetTopic.logs.getFirst();
    final TopicMirror mirror = TopicMirror.copying("old", sourceTopic.id, 1_048_588, 0, 0);
    final List<ComparisonFinding> findings = new ArrayList<>();
    Selection groups = Selection.ALL;
    int keysMax = 1_000;
    long bytesPerSecond;
    @Nullable Short replicationFactor;
    ComparisonProgress total = new ComparisonProgress(0, 0, 0, 0, 0, 0, 0, 0);

    MirroredPair() {
        setState(mirror);
        targetTopic.overrides.put(TopicMirror.SIZE_LIMIT, "0");
    }

    final void setState(TopicMirror state) {
        targetTopic.overrides.put(TopicMirror.CONFIG, state.toString());
    }

    void stopMirror() {
        targetTopic.overrides.remove(TopicMirror.CONFIG);
        targetTopic.overrides.remove(TopicMirror.SIZE_LIMIT);
    }

    void makeCompacted() {
        sourceTopic.overrides.put("cleanup.policy", "compact");
        targetTopic.overrides.put("cleanup.policy", "compact");
    }

    /// Appends a batch to the source, and copies all that the target lacks.
    void mirrored(String... records) {
        original.append(records);
        copy.copy(original);
    }

    /// Runs the full form, and returns each finding as its verdict, kind and offsets.
    List<String> compare() {
        return compare(false);
    }

    List<String> compare(boolean isQuick) {
        var options =
                new ComparisonOptions(
                        isQuick,
                        bytesPerSecond,
                        TIMEOUT_MS,
                        TIMEOUT_MS,
                        keysMax,
                        replicationFactor);
        var names = new TreeSet<>(source.topics.keySet());
        names.addAll(target.topics.keySet());
        findings.clear();
        var comparison =
                new ClusterComparison(
                        source.connect(), target.connect(), loop, options, findings::add);
        total = await(comparison.run(names, isQuick ? null : groups));
        return summaries(findings);
    }

    ComparisonResult beforeStop() {
        return await(
                ClusterComparison.beforeStop(
                        source.connect(), target.connect(), loop, source.topics.keySet()));
    }

    static List<String> summaries(List<ComparisonFinding> findings) {
        return findings.stream()
                .map(each ->
                        each.verdict()
                                + " "
                                + each.kind()
                                + (each.offsets().isEmpty() ? "" : " " + each.offsets()))
                .toList();
    }

    List<String> messages() {
        return findings.stream().map(ComparisonFinding::message).toList();
    }

    private <T> T await(CompletableFuture<T> result) {
        for (long ms = 0; !result.isDone() && ms < DURATION_MS_MAX; ms += STEP_MS) {
            loop.runFor(STEP_MS);
        }
        assertThat(result).isDone();
        return result.join();
    }
}
