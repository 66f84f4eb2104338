package dev.odradek.broker.metrics.lag;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.client.BrokerClient;
import dev.odradek.log.OffsetForTime;
import dev.odradek.wire.ListOffsetsMessages;
import dev.odradek.wire.ReplicaIds;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsRequest.ListOffsetsPartition;
import dev.odradek.wire.message.ListOffsetsRequest.ListOffsetsTopic;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Gets the ranges of partitions from their leader, with one pipelined ListOffsets request per
/// bound. The lower bounds are requested first, so that they cannot overtake the upper ones.
@OwnedBy("its own monitor")
final class LeaderRanges {
    /// Lookups do not wait this long. The timeout only limits how long an unresponsive leader is
    /// left without a new request.
    static final int TIMEOUT_MS = 30_000;

    static final byte READ_UNCOMMITTED = 0;
    static final byte READ_COMMITTED = 1;

    private enum Bound {
        START(OffsetForTime.EARLIEST, READ_UNCOMMITTED),
        LOCAL_START(OffsetForTime.EARLIEST_LOCAL, READ_UNCOMMITTED),
        LAST_STABLE(OffsetForTime.LATEST, READ_COMMITTED),
        END(OffsetForTime.LATEST, READ_UNCOMMITTED);

        final long timestamp;
        final byte isolation;

        Bound(long timestamp, byte isolation) {
            this.timestamp = timestamp;
            this.isolation = isolation;
        }
    }

    private final List<PartitionRoute> routes;
    private final Map<Bound, Map<TopicPartition, Long>> offsets = new EnumMap<>(Bound.class);

    private LeaderRanges(List<PartitionRoute> routes, DeniedTopics denied) {
        this.routes =
                routes.stream().filter(route -> !denied.contains(route.id().topic())).toList();
    }

    /// @param denied the topics to omit, to which those that the leader denies are added
    static void request(
            BrokerClient client,
            int leader,
            List<PartitionRoute> routes,
            DeniedTopics denied,
            Consumer<Map<TopicPartition, ReadableRange>> then) {
        var ranges = new LeaderRanges(routes, denied);
        if (ranges.routes.isEmpty()) {
            then.accept(Map.of());
            return;
        }
        var requests = new EnumMap<Bound, ListOffsetsRequest>(Bound.class);
        for (Bound bound : Bound.values()) {
            ListOffsetsRequest request = ranges.request(bound);
            if (!request.topics().isEmpty()) {
                requests.put(bound, request);
            }
        }
        Consumer<String> onDenied = topic -> denied.add(leader, topic);
        requests.forEach((bound, request) -> {
            Consumer<Map<TopicPartition, Long>> onOffsets =
                    found -> {
                        if (ranges.add(bound, found) == requests.size()) {
                            then.accept(ranges.combine());
                        }
                    };
            client.send(
                    leader,
                    Apis.LIST_OFFSETS,
                    request,
                    response -> onOffsets.accept(ListOffsetsMessages.offsets(response, onDenied)),
                    _ -> onOffsets.accept(Map.of()));
        });
    }

    private ListOffsetsRequest request(Bound bound) {
        var topics = new LinkedHashMap<String, ListOffsetsTopic>();
        for (PartitionRoute route : routes) {
            if (bound != Bound.LOCAL_START || route.isTiered()) {
                topics.computeIfAbsent(
                                route.id().topic(), name -> new ListOffsetsTopic().name(name))
                        .partitions()
                        .add(
                                new ListOffsetsPartition()
                                        .partitionIndex(route.id().partition())
                                        .currentLeaderEpoch(route.leaderEpoch())
                                        .timestamp(bound.timestamp));
            }
        }
        return new ListOffsetsRequest()
                .replicaId(ReplicaIds.CONSUMER)
                .isolationLevel(bound.isolation)
                .topics(new ArrayList<>(topics.values()));
    }

    /// Returns the number of bounds that have a result.
    private synchronized int add(Bound bound, Map<TopicPartition, Long> found) {
        offsets.put(bound, found);
        return offsets.size();
    }

    private synchronized Map<TopicPartition, ReadableRange> combine() {
        var ranges = new HashMap<TopicPartition, ReadableRange>();
        for (PartitionRoute route : routes) {
            Long start = offset(Bound.START, route);
            Long localStart = offset(Bound.LOCAL_START, route);
            Long lastStable = offset(Bound.LAST_STABLE, route);
            Long end = offset(Bound.END, route);
            if (start != null && lastStable != null && end != null) {
                ranges.put(
                        route.id(),
                        new ReadableRange(
                                start, localStart == null ? start : localStart, lastStable, end));
            }
        }
        return ranges;
    }

    private @Nullable Long offset(Bound bound, PartitionRoute route) {
        return offsets.getOrDefault(bound, Map.of()).get(route.id());
    }
}
