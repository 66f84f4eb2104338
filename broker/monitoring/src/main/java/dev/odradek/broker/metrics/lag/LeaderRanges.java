package dev.odradek.broker.metrics.lag;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.log.OffsetForTime;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.ReplicaIds;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsRequest.ListOffsetsPartition;
import dev.odradek.wire.message.ListOffsetsRequest.ListOffsetsTopic;
import dev.odradek.wire.message.ListOffsetsResponse;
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
@OwnedBy("the event loop of the channel")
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
    private final DeniedTopics denied;
    private final Map<Bound, Map<TopicPartition, Long>> offsets = new EnumMap<>(Bound.class);

    private LeaderRanges(List<PartitionRoute> routes, DeniedTopics denied) {
        this.routes =
                routes.stream().filter(route -> !denied.contains(route.id().topic())).toList();
        this.denied = denied;
    }

    /// @param denied the topics to omit, to which those that the leader denies are added
    static void request(
            PeerChannel channel,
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
        requests.forEach((bound, request) ->
                channel.send(
                        Apis.LIST_OFFSETS,
                        _ -> request,
                        TIMEOUT_MS,
                        outcome -> {
                            ranges.offsets.put(bound, ranges.offsets(outcome));
                            if (ranges.offsets.size() == requests.size()) {
                                then.accept(ranges.combine());
                            }
                        }));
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

    private Map<TopicPartition, Long> offsets(PeerOutcome<ListOffsetsResponse> outcome) {
        var found = new HashMap<TopicPartition, Long>();
        if (outcome instanceof PeerOutcome.Responded<ListOffsetsResponse>(var response, _)) {
            for (var topic : response.topics()) {
                for (var partition : topic.partitions()) {
                    if (partition.errorCode() == ErrorCode.NONE.code() && partition.offset() >= 0) {
                        found.put(
                                new TopicPartition(topic.name(), partition.partitionIndex()),
                                partition.offset());
                    } else if (partition.errorCode()
                            == ErrorCode.TOPIC_AUTHORIZATION_FAILED.code()) {
                        denied.add(routes.getFirst().leader(), topic.name());
                    }
                }
            }
        }
        return found;
    }

    private Map<TopicPartition, ReadableRange> combine() {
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
