package dev.odradek.broker.mirror.groups;

import dev.odradek.broker.mirror.cluster.LogOffset;
import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.RemoteMetadata;
import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.broker.mirror.topics.MirroredTopics;
import dev.odradek.broker.mirror.topics.UnfinishedTransaction;
import dev.odradek.metadata.TopicMirror.Stage;
import dev.odradek.wire.MirrorNote;
import dev.odradek.wire.TopicPartition;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The [Holdups] that the operator has accepted with `unblock-groups`, so that neither the copiers
/// nor a planned stop wait for them. They are stored as [MirrorNote#WAIVER]:
///
/// ```text
/// <first offset of the latest waived transaction, or nothing>:<in partition 0: a stage, or nothing>
/// ```
///
/// @param topics the topics that are not copied, each with its stage at that time. The waiver ends
///   with that stage
/// @param transactions covers the transactions that begin at or before these offsets
public record Waivers(Map<String, Stage> topics, Map<TopicPartition, Long> transactions) {
    public static final Waivers NONE = new Waivers(Map.of(), Map.of());

    private static final Pattern NOTE = Pattern.compile("(\\d{1,18})?:(copying|halted|closing)?");
    private static final String COMMAND = "run 'odradek-mirror.sh unblock-groups --topics %s'";
    private static final String RISK = "an application may skip input whose output is missing";

    public static String adviceForTransaction(String topic) {
        return "If a transaction hangs, %s. Risk: if the source has committed it, %s"
                .formatted(COMMAND.formatted(topic), RISK);
    }

    public static String adviceForTopic(String topic) {
        return "To copy offsets without it, %s. Risk: %s from that topic"
                .formatted(COMMAND.formatted(topic), RISK);
    }

    public static CompletableFuture<Waivers> read(RemoteCluster target) {
        return Notes.read(target, MirrorNote.WAIVER)
                .thenApply(notes -> {
                    var waivers = new Waivers(new TreeMap<>(), new TreeMap<>());
                    notes.forEach(waivers::parse);
                    return waivers;
                });
    }

    private void parse(TopicPartition partition, String note) {
        Matcher fields = NOTE.matcher(note);
        if (!fields.matches()) {
            return;
        }
        if (fields.group(1) instanceof String offset) {
            transactions.put(partition, Long.parseLong(offset));
        }
        if (fields.group(2) instanceof String stage) {
            topics.put(partition.topic(), Stage.valueOf(stage.toUpperCase(Locale.ROOT)));
        }
    }

    /// Waives the holdups that the selected mirrors of `source` have now, and returns them.
    public static CompletableFuture<Holdups> grant(
            RemoteMetadata source, RemoteCluster target, Selection topics) {
        return MirroredTopics.read(target, topics)
                .thenCompose(mirrors -> {
                    mirrors.values()
                            .removeIf(each -> !each.sourceClusterId().equals(source.clusterId()));
                    if (mirrors.isEmpty()) {
                        throw new MirrorException(
                                "The target has no mirror of this source that matches %s. Correct --topics or --source"
                                        .formatted(topics),
                                true);
                    }
                    return Holdups.find(source, target, mirrors);
                })
                .thenCompose(found -> add(target, found).thenApply(_ -> found));
    }

    private static CompletableFuture<?> add(RemoteCluster target, Holdups holdups) {
        return read(target)
                .thenCompose(stored -> {
                    stored.topics.putAll(holdups.topics());
                    for (UnfinishedTransaction each : holdups.transactions()) {
                        stored.transactions.merge(each.partition(), each.firstOffset(), Math::max);
                    }
                    return stored.store(target);
                });
    }

    /// Writes the waivers, which also restarts their retention.
    CompletableFuture<?> store(RemoteCluster target) {
        var notes = new TreeMap<TopicPartition, String>();
        transactions.forEach((partition, offset) -> notes.put(partition, offset + ":"));
        topics.forEach((topic, stage) ->
                notes.compute(
                        new TopicPartition(topic, 0),
                        (_, start) -> (start == null ? ":" : start) + stage));
        return Notes.write(target, MirrorNote.WAIVER, notes);
    }

    boolean isEmpty() {
        return topics.isEmpty() && transactions.isEmpty();
    }

    public boolean covers(String topic, Stage stage) {
        return topics.get(topic) == stage;
    }

    public boolean covers(UnfinishedTransaction open) {
        return open.firstOffset() <= transactions.getOrDefault(open.partition(), -1L);
    }

    /// Whether the partition's mirror was waived while it was closing. It then receives no marker
    /// from the source, and an interrupted stop may have aborted its transactions already.
    boolean coversAllTransactions(TopicPartition partition) {
        return covers(partition.topic(), Stage.CLOSING);
    }

    /// Fails unless the target's partitions with waived transactions would be stable up to the ends
    /// of `round` if those transactions had ended.
    public CompletableFuture<?> requireOtherwiseStable(GroupRound round, RemoteCluster target) {
        var wanted = new TreeMap<>(round.ends());
        wanted.keySet().retainAll(transactions.keySet());
        wanted.keySet().removeIf(this::coversAllTransactions);
        return LogOffset.END
                .read(target, wanted.keySet())
                .thenCompose(read -> {
                    var stable = read.orThrow("read the target's end offset of");
                    return UnfinishedTransaction.find(target, wanted.keySet())
                            .thenAccept(found -> {
                                found.orThrow("list the target's transactions in").values().stream()
                                        .flatMap(List::stream)
                                        .filter(open -> !covers(open))
                                        .forEach(open ->
                                                stable.merge(
                                                        open.partition(),
                                                        open.firstOffset(),
                                                        Math::min));
                                wanted.forEach((partition, end) ->
                                        GroupRound.requireStable(
                                                target,
                                                partition,
                                                stable.getOrDefault(partition, -1L),
                                                end));
                            });
                });
    }
}
