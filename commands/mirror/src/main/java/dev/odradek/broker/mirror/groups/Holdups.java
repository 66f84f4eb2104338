package dev.odradek.broker.mirror.groups;

import dev.odradek.broker.mirror.cluster.LogOffset;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.RemoteMetadata;
import dev.odradek.broker.mirror.topics.UnfinishedTransaction;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.metadata.TopicMirror.Stage;
import dev.odradek.wire.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// The things that hold back the offsets of all groups, and that may last forever.
///
/// @param topics the mirrors that are not copied, with their stages
/// @param transactions the open transactions of the other mirrors
public record Holdups(SortedMap<String, Stage> topics, List<UnfinishedTransaction> transactions) {
    /// Finds the holdups among `mirrors`, in the current views of the clusters.
    public static CompletableFuture<Holdups> find(
            RemoteMetadata source, RemoteCluster target, Map<String, TopicMirror> mirrors) {
        var topics = uncopied(source, mirrors);
        var copied = new TreeMap<>(mirrors);
        copied.keySet().removeAll(topics.keySet());
        copied.values().removeIf(mirror -> mirror.stage() != Stage.COPYING);
        return unstable(target, target.view().partitions(copied.keySet()))
                .thenCompose(partitions -> UnfinishedTransaction.find(target, partitions))
                .thenApply(found ->
                        new Holdups(
                                topics,
                                found.orThrow("list the target's transactions in").values().stream()
                                        .flatMap(List::stream)
                                        .toList()));
    }

    /// Returns the mirrors of `source` that may lack records which it has. A missing topic counts
    /// until its mirror has halted, because it may only be hidden from the user. After that the
    /// source has no more of it than the target.
    static SortedMap<String, Stage> uncopied(
            RemoteMetadata source, Map<String, TopicMirror> mirrors) {
        var topics = new TreeMap<String, Stage>();
        mirrors.forEach((name, mirror) -> {
            boolean isListed = source.topics().containsKey(name);
            if (mirror.sourceClusterId().equals(source.clusterId())
                    && (mirror.stage() == Stage.COPYING ? !isListed : isListed)) {
                topics.put(name, mirror.stage());
            }
        });
        return topics;
    }

    /// Completes "Topic NAME" for an entry of [#topics].
    public static String condition(Stage stage) {
        return stage == Stage.COPYING ? "is missing in the source" : "is " + stage;
    }

    private static CompletableFuture<List<TopicPartition>> unstable(
            RemoteCluster target, List<TopicPartition> partitions) {
        return LogOffset.END
                .read(target, partitions)
                .thenCompose(ends ->
                        LogOffset.LAST_STABLE
                                .read(target, partitions)
                                .thenApply(stable ->
                                        below(
                                                stable.orThrow(
                                                        "read the target's last stable offset of"),
                                                ends.orThrow("read the target's end offset of"))));
    }

    private static List<TopicPartition> below(
            Map<TopicPartition, Long> stable, Map<TopicPartition, Long> ends) {
        return ends.entrySet().stream()
                .filter(end -> stable.getOrDefault(end.getKey(), -1L) < end.getValue())
                .map(Map.Entry::getKey)
                .toList();
    }

    public boolean isEmpty() {
        return topics.isEmpty() && transactions.isEmpty();
    }
}
