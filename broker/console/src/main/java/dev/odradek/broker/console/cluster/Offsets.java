package dev.odradek.broker.console.cluster;

import dev.odradek.broker.client.LocalBroker.Pending;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.partition.OffsetQuery;
import dev.odradek.broker.partition.Partition;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.ListOffsetsMessages;
import dev.odradek.wire.ReplicaIds;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Looks up the start and end offsets of partitions, and offsets by timestamp. Partitions with an
/// in-sync local replica are read from memory, and the others from their leaders.
public final class Offsets {
    public static final Range UNKNOWN = new Range(null, null);

    private static final long END_OFFSETS_TIMEOUT_MS = 3_000;

    /// A search in remote storage must end before the leader is reported as unresponsive.
    private static final int SEARCH_TIMEOUT_MS = NodeRequests.TIMEOUT_MS * 2 / 3;

    private final ConsoleNode node;
    private final NodeRequests requests;

    public Offsets(ConsoleNode node, NodeRequests requests) {
        this.node = node;
        this.requests = requests;
    }

    /// The start and end offsets of a partition; each is null if currently unknown.
    ///
    /// @param end the offset after the last record that consumers may read
    public record Range(@Nullable Long start, @Nullable Long end) {}

    /// Returns the start and end offsets of one topic's partitions, by partition index. The start
    /// offset is known only for partitions with an in-sync replica on this broker.
    public Map<Integer, Range> ranges(TopicImage topic, Collection<Integer> partitions) {
        var ranges = new HashMap<Integer, Range>();
        var remote = new ArrayList<TopicPartition>();
        for (int number : partitions) {
            var id = new TopicPartition(topic.name(), number);
            Partition local = node.partitions().get(id);
            PartitionRegistration state = topic.partition(number);
            if (local == null || state == null || !state.isr().contains(node.nodeId())) {
                remote.add(id);
            } else {
                ranges.put(
                        number,
                        new Range(local.log().logStartOffset(), local.log().highWatermark()));
            }
        }
        ends(remote).forEach((id, end) -> ranges.put(id.partition(), new Range(null, end)));
        return ranges;
    }

    /// Returns the end offsets of partitions, omitting those whose leader does not respond in time.
    private Map<TopicPartition, Long> ends(List<TopicPartition> remote) {
        var ends = new ConcurrentHashMap<TopicPartition, Long>();
        if (remote.isEmpty()) {
            return ends;
        }
        var done = new CountDownLatch(1);
        node.ends()
                .find(
                        remote,
                        results -> {
                            results.forEach((partition, result) -> {
                                if (result instanceof OffsetQuery.Found found) {
                                    ends.put(partition, found.offset());
                                }
                            });
                            done.countDown();
                        });
        try {
            var _ = done.await(END_OFFSETS_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return ends;
    }

    /// Queries the partition leaders for the first offset at or after a timestamp.
    ///
    /// @param timestampMs a timestamp, or one of the constants of [dev.odradek.log.OffsetForTime]
    /// @return the offsets, omitting partitions without such a record
    /// @throws ConsoleException if a lookup fails
    public Map<Integer, Long> at(
            ConsoleUser user, TopicImage topic, Collection<Integer> partitions, long timestampMs) {
        var pending = new ArrayList<CompletableFuture<Pending<ListOffsetsResponse>>>();
        byLeader(topic, partitions)
                .forEach((leader, led) ->
                        pending.add(
                                requests.begin(
                                        user,
                                        leader,
                                        Apis.LIST_OFFSETS,
                                        request(topic, led, timestampMs))));
        var offsets = new HashMap<Integer, Long>();
        for (var each : pending) {
            for (var partition : requests.await(each).topics().getFirst().partitions()) {
                ConsoleException.check(partition.errorCode(), null);
                if (partition.offset() >= 0) {
                    offsets.put(partition.partitionIndex(), partition.offset());
                }
            }
        }
        return offsets;
    }

    /// Returns the request for one leader's partitions.
    public static ListOffsetsRequest request(
            TopicImage topic, List<Integer> partitions, long timestampMs) {
        List<TopicPartition> named =
                partitions.stream().map(index -> new TopicPartition(topic.name(), index)).toList();
        return ListOffsetsMessages.request(ReplicaIds.CONSUMER, named, timestampMs)
                .timeoutMs(SEARCH_TIMEOUT_MS);
    }

    /// Groups partition indexes by leader.
    ///
    /// @throws ConsoleException if a partition does not exist or has no leader
    public static Map<Integer, List<Integer>> byLeader(
            TopicImage topic, Collection<Integer> partitions) {
        var byLeader = new LinkedHashMap<Integer, List<Integer>>();
        for (int number : partitions) {
            PartitionRegistration partition = topic.partition(number);
            if (partition == null) {
                throw ConsoleException.of(
                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                        topic.name() + " has no partition " + number);
            }
            if (!partition.hasLeader()) {
                throw noLeader(topic, number, partition);
            }
            byLeader.computeIfAbsent(partition.leader(), _ -> new ArrayList<>()).add(number);
        }
        return byLeader;
    }

    /// Returns the error for an offline partition.
    public static ConsoleException noLeader(
            TopicImage topic, int number, PartitionRegistration partition) {
        return ConsoleException.of(
                ErrorCode.LEADER_NOT_AVAILABLE,
                "Partition %d of %s has no leader: start one of the brokers %s"
                        .formatted(number, topic.name(), partition.replicas()));
    }
}
