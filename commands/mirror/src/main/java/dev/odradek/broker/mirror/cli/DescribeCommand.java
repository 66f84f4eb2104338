package dev.odradek.broker.mirror.cli;

import static dev.odradek.broker.mirror.cli.Output.orUnknown;
import static java.util.Objects.requireNonNull;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.mirror.cluster.LogOffset;
import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.mirror.cluster.RemoteMetadata;
import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.broker.mirror.groups.RemoteGroups;
import dev.odradek.broker.mirror.topics.MirroredTopics;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/// Shows the stage and lag of the mirrors. It queries only the two clusters, so no copier has to be
/// running.
final class DescribeCommand {
    /// The number of concurrent fetches that measure the lag in seconds. Each partition needs its
    /// own fetch, because only the first partition is sure to get a batch, and each response holds
    /// a whole batch in memory.
    private static final int FETCHES_IN_FLIGHT = 32;

    private final BlockingCluster source;
    private final BlockingCluster target;
    private final Clock clock;
    private final Output output;
    private final SortedMap<TopicPartition, CopyLag> lags = new TreeMap<>();
    private final Map<TopicPartition, Long> sourceEnds = new TreeMap<>();
    private final Problems obstacles = new Problems();

    DescribeCommand(BlockingCluster source, BlockingCluster target, Clock clock, Output output) {
        this.source = source;
        this.target = target;
        this.clock = clock;
        this.output = output;
    }

    /// Prints the mirrors. Returns false if a mirror's copying has failed permanently or its lag is
    /// unknown.
    boolean run(Selection topics, Selection groups) {
        RemoteMetadata to = target.connect();
        var mirrors = target.call(remote -> MirroredTopics.read(remote, topics));
        if (mirrors.isEmpty()) {
            output.print("empty", "The target has no mirror that matches " + topics);
            return true;
        }
        List<Integer> unable = target.brokersWithoutMirrors();
        for (TopicPartition partition : to.partitions(mirrors.keySet())) {
            int leader = to.leader(partition).id();
            if (unable.contains(leader)) {
                obstacles.add(
                        "Partition ",
                        partition,
                        " waits for another leader, because broker " + leader + " cannot mirror");
            }
        }
        try {
            measure(comparablePartitions(mirrors, source.connect()));
            compareGroups(groups);
        } catch (MirrorException | CompletionException e) {
            obstacles.add(MirrorException.reason(e));
        }
        return print(mirrors);
    }

    private List<TopicPartition> comparablePartitions(
            Map<String, TopicMirror> mirrors, RemoteMetadata from) {
        var names = new ArrayList<String>();
        mirrors.forEach((name, mirror) -> {
            RemoteMetadata.Topic topic = from.topics().get(name);
            Uuid id = mirror.sourceTopicId();
            if (!mirror.sourceClusterId().equals(from.clusterId())) {
                obstacles.add(
                        "Topic ",
                        name,
                        " is a mirror of another cluster, " + mirror.sourceClusterId());
            } else if (topic == null || !(id.equals(Uuid.ZERO) || id.equals(topic.id()))) {
                obstacles.add(
                        "Topic ",
                        name,
                        " was deleted in the source, or the user may not describe it");
            } else {
                names.add(name);
            }
        });
        return from.partitions(names);
    }

    private void measure(List<TopicPartition> partitions) {
        // Read the target's offsets first. Otherwise a running copier could advance them past the
        // end offsets that were read from the source.
        var copied = offsets(target, LogOffset.END, partitions);
        var starts = offsets(source, LogOffset.START, partitions);
        sourceEnds.putAll(offsets(source, LogOffset.END, List.copyOf(starts.keySet())));
        var lagging = new TreeMap<TopicPartition, Long>();
        for (TopicPartition partition : partitions) {
            lags.put(partition, CopyLag.UNKNOWN);
            if (copied.get(partition) instanceof Long position
                    && sourceEnds.get(partition) instanceof Long end) {
                long next = Math.max(position, starts.getOrDefault(partition, 0L));
                if (next < end) {
                    lagging.put(partition, next);
                } else if (next == end) {
                    lags.put(partition, CopyLag.NONE);
                } else if (position > end) {
                    obstacles.add(
                            "%s ends at %s in the source, before its copy at %s"
                                    .formatted(partition, end, position));
                }
            }
        }
        source.callForEach(
                lagging.entrySet(),
                FETCHES_IN_FLIGHT,
                each -> measure(each.getKey(), each.getValue()));
    }

    private CompletableFuture<?> measure(TopicPartition partition, long position) {
        long end = requireNonNull(sourceEnds.get(partition));
        return CopyLag.measure(source.remote(), partition, position, end, clock.wallMs())
                .thenAccept(lag -> lags.put(partition, lag));
    }

    private Map<TopicPartition, Long> offsets(
            BlockingCluster cluster, LogOffset offset, List<TopicPartition> partitions) {
        var results = cluster.call(remote -> offset.read(remote, partitions));
        results.errors()
                .forEach((partition, error) ->
                        obstacles.add(
                                "Cannot read ",
                                partition,
                                " in the " + cluster.remote() + ": " + error));
        return results.values();
    }

    private void compareGroups(Selection groups) {
        var copies =
                target.call(remote -> new RemoteGroups(remote).read(groups))
                        .orThrow("read the target's group");
        var originals =
                source.call(remote -> new RemoteGroups(remote).read(groups))
                        .orThrow("read the source's group");
        var ahead = new TreeSet<String>();
        var behind = new TreeSet<String>();
        originals.forEach((group, offsets) ->
                offsets.forEach((partition, original) -> {
                    var copy = copies.getOrDefault(group, Map.of()).get(partition);
                    long offset = copy == null ? -1 : copy.offset();
                    if (lags.containsKey(partition) && offset != original.offset()) {
                        (offset > original.offset() ? ahead : behind).add(group);
                    }
                }));
        ahead.forEach(group ->
                obstacles.add("Group ", group, " is ahead in the target, and is never moved back"));
        if (!behind.isEmpty()) {
            String reason = " is behind in the target, and waits for " + slowestPartition();
            behind.forEach(group -> obstacles.add("Group ", group, reason));
        }
    }

    /// Names the partition whose last stable offset is furthest from the source's end.
    private String slowestPartition() {
        var gaps = new TreeMap<>(sourceEnds);
        var stable =
                target.call(remote -> LogOffset.LAST_STABLE.read(remote, gaps.keySet())).values();
        gaps.replaceAll((partition, end) -> end - stable.getOrDefault(partition, 0L));
        return gaps.entrySet().stream()
                .filter(gap -> gap.getValue() > 0)
                .max(Map.Entry.comparingByValue())
                .map(gap -> "the records or open transactions of " + gap.getKey())
                .orElse("the copier, which skips groups with members in the target");
    }

    private boolean print(Map<String, TopicMirror> mirrors) {
        var byTopic = new HashMap<String, CopyLag>();
        lags.forEach((partition, lag) -> byTopic.merge(partition.topic(), lag, CopyLag::plus));
        int width =
                mirrors.keySet().stream()
                        .mapToInt(String::length)
                        .reduce("TOPIC".length(), Math::max);
        String row = "%-" + width + "s  %-7s  %12s  %11s  %s";
        output.heading(row.formatted("TOPIC", "STAGE", "LAG-RECORDS", "LAG-SECONDS", "").strip());
        boolean isHealthy = true;
        for (var entry : mirrors.entrySet()) {
            String topic = entry.getKey();
            TopicMirror mirror = entry.getValue();
            CopyLag lag = byTopic.getOrDefault(topic, CopyLag.UNKNOWN);
            isHealthy &= lag.records() != null && mirror.stage() != TopicMirror.Stage.HALTED;
            String line =
                    row.formatted(
                            topic,
                            mirror.stage(),
                            orUnknown(lag.records()),
                            orUnknown(lag.seconds()),
                            mirror.haltReason());
            output.print(
                    "topic",
                    line.strip(),
                    json ->
                            json.field("topic", topic)
                                    .field("stage", mirror.stage())
                                    .field("lagRecords", lag.records())
                                    .field("lagSeconds", lag.seconds())
                                    .field("haltReason", mirror.haltReason()));
        }
        obstacles.print("obstacle", output);
        return isHealthy;
    }
}
