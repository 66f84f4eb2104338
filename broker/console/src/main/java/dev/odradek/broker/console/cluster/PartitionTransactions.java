package dev.odradek.broker.console.cluster;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.log.OffsetForTime;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeProducersRequest;
import dev.odradek.wire.message.WriteTxnMarkersRequest;
import dev.odradek.wire.message.WriteTxnMarkersRequest.WritableTxnMarker;
import dev.odradek.wire.message.WriteTxnMarkersRequest.WritableTxnMarkerTopic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Gatherers;

/// Finds the open transactions in the logs of a topic, including those that no coordinator knows.
public record PartitionTransactions(UserRequests requests, Clock clock, TopicImage topic) {
    private static final long REQUEST_TIMEOUT_MS = 3_000;

    /// Bounds a whole search, however many leaders are slow.
    static final long SEARCH_TIMEOUT_MS = 8_000;

    /// A response lists all producers of its partitions, even those without a transaction.
    private static final int PARTITIONS_PER_REQUEST = 20;

    private static final byte READ_UNCOMMITTED = 0;
    private static final byte READ_COMMITTED = 1;

    /// @param offset the first offset of the transaction in the partition
    public record Open(
            TopicPartition id,
            long offset,
            long producerId,
            int producerEpoch,
            int coordinatorEpoch) {}

    /// @param open sorted by partition and offset
    /// @param unavailable the partitions whose leader has not described them in time
    public record Found(List<Open> open, Set<Integer> unavailable) {}

    public Found find(Collection<Integer> partitions) {
        long deadlineMs = clock.monotonicMs() + SEARCH_TIMEOUT_MS;
        var found = new Found(new ArrayList<>(), new TreeSet<>(partitions));
        List<Integer> online =
                partitions.stream()
                        .filter(index ->
                                topic.partition(index) instanceof PartitionRegistration state
                                        && state.hasLeader())
                        .toList();
        Offsets.byLeader(topic, online)
                .forEach((leader, led) -> {
                    try {
                        search(leader, led, found, deadlineMs);
                    } catch (ConsoleException e) {
                        // After any other error, the leader's remaining partitions stay
                        // unavailable.
                        if (e.status() == ConsoleException.TOO_MANY_REQUESTS) {
                            throw e;
                        }
                    }
                });
        found.open().sort(Comparator.comparing(Open::id).thenComparingLong(Open::offset));
        return found;
    }

    /// Describes only the partitions whose last stable offset is behind their end.
    private void search(int leader, List<Integer> led, Found found, long deadlineMs) {
        Map<Integer, Long> ends = ends(leader, led, READ_UNCOMMITTED, deadlineMs);
        var unstable = new ArrayList<Integer>();
        ends(leader, led, READ_COMMITTED, deadlineMs)
                .forEach((index, stable) -> {
                    if (stable < ends.getOrDefault(index, Long.MAX_VALUE)) {
                        unstable.add(index);
                    } else {
                        found.unavailable().remove(index);
                    }
                });
        unstable.stream()
                .gather(Gatherers.windowFixed(PARTITIONS_PER_REQUEST))
                .forEach(some -> describe(leader, some, found, deadlineMs));
    }

    private Map<Integer, Long> ends(
            int leader, List<Integer> led, byte isolation, long deadlineMs) {
        var request = Offsets.request(topic, led, OffsetForTime.LATEST).isolationLevel(isolation);
        var response = call(leader, Apis.LIST_OFFSETS, request, deadlineMs);
        var ends = new HashMap<Integer, Long>();
        for (var each : response.topics().getFirst().partitions()) {
            if (each.errorCode() == ErrorCode.NONE.code()) {
                ends.put(each.partitionIndex(), each.offset());
            }
        }
        return ends;
    }

    private void describe(int leader, List<Integer> partitions, Found found, long deadlineMs) {
        var request = new DescribeProducersRequest();
        request.topics()
                .add(
                        new DescribeProducersRequest.TopicRequest()
                                .name(topic.name())
                                .partitionIndexes(partitions));
        var response = call(leader, Apis.DESCRIBE_PRODUCERS, request, deadlineMs);
        for (var partition : response.topics().getFirst().partitions()) {
            if (partition.errorCode() == ErrorCode.NONE.code()) {
                found.unavailable().remove(partition.partitionIndex());
            }
            var id = new TopicPartition(topic.name(), partition.partitionIndex());
            for (var each : partition.activeProducers()) {
                if (each.currentTxnStartOffset() >= 0) {
                    found.open()
                            .add(
                                    new Open(
                                            id,
                                            each.currentTxnStartOffset(),
                                            each.producerId(),
                                            each.producerEpoch(),
                                            each.coordinatorEpoch()));
                }
            }
        }
    }

    private <Q extends Message, R extends Message> R call(
            int leader, Api<Q, R> api, Q request, long deadlineMs) {
        long leftMs = deadlineMs - clock.monotonicMs();
        if (leftMs <= 0) {
            throw ConsoleException.of(
                    ErrorCode.REQUEST_TIMED_OUT, "The search for transactions timed out");
        }
        return requests.send(leader, api, request).await(Math.min(leftMs, REQUEST_TIMEOUT_MS));
    }

    /// Writes an abort marker, as `kafka-transactions.sh abort` does (KIP-664).
    public void abort(Open open) {
        List<Integer> partition = List.of(open.id().partition());
        var marker =
                new WritableTxnMarker()
                        .producerId(open.producerId())
                        .producerEpoch((short) open.producerEpoch())
                        // The epoch is -1 until the partition has a marker of this producer.
                        .coordinatorEpoch(Math.max(0, open.coordinatorEpoch()))
                        .transactionResult(false)
                        .topics(
                                List.of(
                                        new WritableTxnMarkerTopic()
                                                .name(topic.name())
                                                .partitionIndexes(partition)));
        int leader = Offsets.byLeader(topic, partition).keySet().iterator().next();
        var request = new WriteTxnMarkersRequest().markers(List.of(marker));
        var response =
                requests.send(leader, Apis.WRITE_TXN_MARKERS, request)
                        .await(NodeRequests.TIMEOUT_MS);
        ConsoleException.check(
                response.markers()
                        .getFirst()
                        .topics()
                        .getFirst()
                        .partitions()
                        .getFirst()
                        .errorCode(),
                null);
    }
}
