package dev.odradek.broker.mirror.groups;

import dev.odradek.broker.mirror.cluster.LogOffset;
import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.wire.TopicPartition;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/// A snapshot of the source: the committed offsets of its groups, and its log end offsets, which
/// are read afterward. Once the last stable offsets of the mirrors reach those ends, the mirrors
/// have every record that the groups consumed or produced before they committed.
///
/// No cluster knows which topics a group's application writes to, so every group waits for every
/// partition, unless the operator has granted [Waivers].
///
/// @param shareGroups the groups whose offsets are the start offsets of a share group
public record GroupRound(
        Map<String, Map<TopicPartition, Committed>> offsets,
        Set<String> shareGroups,
        Map<TopicPartition, Long> ends) {
    public static final GroupRound EMPTY = new GroupRound(Map.of(), Set.of(), Map.of());

    /// Reads the source's log end offsets of `topics`, and drops the group offsets of other topics.
    public static CompletableFuture<GroupRound> of(
            Map<String, Map<TopicPartition, Committed>> offsets,
            Set<String> shareGroups,
            RemoteCluster source,
            Collection<String> topics) {
        return LogOffset.END
                .read(source, source.view().partitions(topics))
                .thenApply(read -> {
                    var ends = read.orThrow("read the source's end offset of");
                    var kept = only(offsets, ends::containsKey);
                    var shared = new TreeSet<>(shareGroups);
                    shared.retainAll(kept.keySet());
                    return new GroupRound(kept, shared, ends);
                });
    }

    /// Returns the offsets of the matching partitions, without the groups that have none there.
    public static Map<String, Map<TopicPartition, Committed>> only(
            Map<String, Map<TopicPartition, Committed>> offsets,
            Predicate<TopicPartition> partitions) {
        var kept = new TreeMap<>(offsets);
        kept.replaceAll((_, all) -> new TreeMap<>(all));
        kept.values().forEach(each -> each.keySet().removeIf(partitions.negate()));
        kept.values().removeIf(Map::isEmpty);
        return kept;
    }

    /// Returns this snapshot without the ends of the partitions that have waived transactions.
    public GroupRound except(Waivers waivers) {
        var kept = new TreeMap<>(ends);
        kept.keySet()
                .removeIf(each ->
                        waivers.transactions().containsKey(each)
                                || waivers.coversAllTransactions(each));
        return new GroupRound(offsets, shareGroups, kept);
    }

    /// Fails, naming a partition, unless the cluster's last stable offsets have reached the ends.
    public CompletableFuture<?> requireStable(RemoteCluster cluster) {
        return LogOffset.LAST_STABLE
                .read(cluster, ends.keySet())
                .thenAccept(read -> {
                    var stable = read.orThrow("read the " + cluster + "'s last stable offset of");
                    ends.forEach((partition, end) ->
                            requireStable(
                                    cluster, partition, stable.getOrDefault(partition, -1L), end));
                });
    }

    static void requireStable(
            RemoteCluster cluster, TopicPartition partition, long stable, long end) {
        if (stable < end) {
            throw new MirrorException(
                    "%s is stable on the %s only up to offset %s of %s: records or the end of a transaction are missing. %s"
                            .formatted(
                                    partition,
                                    cluster,
                                    stable,
                                    end,
                                    Waivers.adviceForTransaction(partition.topic())));
        }
    }
}
