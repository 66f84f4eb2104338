package dev.odradek.broker.mirror.cli;

import static dev.odradek.broker.mirror.cli.Output.orUnknown;
import static java.util.Objects.requireNonNull;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.mirror.cluster.LogOffset;
import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.mirror.cluster.RemoteMetadata;
import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.broker.mirror.cluster.StopWarning;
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

/// Shows the stage and lag of the mirrors, and the age of their group offsets. It queries only the
/// two clusters, so no copier has to be running.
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

    /// Prints the mirrors. Returns false if a mirror has halted or is blocked, if its lag is
    /// unknown, or if a group is behind and the copied offsets are older than `offsetsAgeMaxMs`.
    boolean run(Selection topics, Selection groups, long offsetsAgeMaxMs) {
        RemoteMetadata to = target.connect();
        var mirrors = target.call(remote -> MirroredTopics.read(remote, topics));
        if (mirrors.isEmpty()) {
            output.print("empty", "The target has no mirror that matches " + topics);
            return true;
        }
        topics.unmatched(to.topics().keySet())
                .forEach(each -> output.warning(StopWarning.unmatched("topic", each).message()));
        var blocked = new BlockageReport(source, target, obstacles);
        var offsets = new OffsetsReport(source, target, clock, obstacles, output);
        blocked.checkLeaders(mirrors.keySet());
        offsets.readAges();
        boolean isHealthy;
        try {
            measure(comparablePartitions(mirrors, source.connect()));
            isHealthy = blocked.check(mirrors, sourceEnds, lags, clock.wallMs());
            isHealthy &= offsets.check(topics, groups, mirrors, sourceEnds, offsetsAgeMaxMs);
        } catch (MirrorException | CompletionException e) {
            isHealthy = false;
            obstacles.add(MirrorException.reason(e));
        }
        isHealthy &= print(mirrors);
        offsets.printAges(mirrors.keySet());
        obstacles.print("obstacle", output);
        return isHealthy;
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
            } else if (topic == null) {
                obstacles.add(
                        "Topic ",
                        name,
                        " was deleted in the source, or the user may not describe it");
            } else if (!id.equals(Uuid.ZERO) && !id.equals(topic.id())) {
                obstacles.add(
                        "Topic ",
                        name,
                        " was deleted and created again in the source, so the mirror is a copy of the old topic");
            } else {
                names.add(name);
            }
        });
        // Include the partitions that only one cluster has, whose lag is unknown.
        var partitions = new TreeSet<>(from.partitions(names));
        partitions.addAll(target.remote().view().partitions(names));
        return List.copyOf(partitions);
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
                // A new mirror is at offset 0, and has missed nothing.
                if (position > 0 && position < next) {
                    obstacles.add(
                            "The source has deleted records of ",
                            partition,
                            " before they were copied. The lag omits them");
                }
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
        return isHealthy;
    }
}
