package dev.odradek.broker.coordinator;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.client.BrokerClient;
import dev.odradek.broker.client.RequestFailedException;
import dev.odradek.broker.partition.OffsetQuery;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.log.OffsetForTime;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.ListOffsetsMessages;
import dev.odradek.wire.ReplicaIds;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Fetches end offsets from partition leaders with ListOffsets, as a consumer would.
///
/// Source: Kafka 4.3.1 NetworkPartitionMetadataClient.
@OwnedBy("any thread")
public final class LeaderEndOffsets implements EndOffsets {

    private final int brokerId;
    private final PartitionLookup lookup;
    private final BrokerClient client;

    /// @param brokerId the ID of this node
    public LeaderEndOffsets(int brokerId, PartitionLookup lookup, BrokerClient client) {
        this.brokerId = brokerId;
        this.lookup = lookup;
        this.client = client;
    }

    @Override
    public void find(
            Collection<TopicPartition> partitions,
            Consumer<Map<TopicPartition, OffsetQuery>> then) {
        ClusterImage image = client.image().get();
        var byLeader = new LinkedHashMap<Integer, List<TopicPartition>>();
        for (TopicPartition partition : partitions) {
            PartitionRegistration registration =
                    image.topics().partition(partition.topic(), partition.partition());
            int leader =
                    registration == null ? PartitionRegistration.NO_LEADER : registration.leader();
            byLeader.computeIfAbsent(leader, _ -> new ArrayList<>()).add(partition);
        }
        var results =
                new ResultCollector<Map<TopicPartition, OffsetQuery>>(
                        byLeader.size(),
                        parts -> {
                            var all = new HashMap<TopicPartition, OffsetQuery>();
                            parts.forEach(all::putAll);
                            then.accept(all);
                        });
        int index = 0;
        for (var entry : byLeader.entrySet()) {
            int position = index;
            index++;
            query(entry.getKey(), entry.getValue(), result -> results.set(position, result));
        }
    }

    private void query(
            int leader,
            List<TopicPartition> partitions,
            Consumer<Map<TopicPartition, OffsetQuery>> then) {
        ListOffsetsRequest request =
                ListOffsetsMessages.request(ReplicaIds.CONSUMER, partitions, OffsetForTime.LATEST);
        if (leader == brokerId) {
            var results = new HashMap<TopicPartition, OffsetQuery>();
            partitions.forEach(
                    partition -> results.put(partition, findLocally(partition, request)));
            then.accept(results);
            return;
        }
        client.send(
                leader,
                Apis.LIST_OFFSETS,
                request,
                response -> then.accept(results(partitions, response)),
                e -> then.accept(failed(partitions, errorOf(e))));
    }

    private static ErrorCode errorOf(RequestFailedException failure) {
        return switch (failure.error()) {
            case BROKER_NOT_AVAILABLE, LISTENER_NOT_FOUND -> ErrorCode.LEADER_NOT_AVAILABLE;
            default -> ErrorCode.NETWORK_EXCEPTION;
        };
    }

    private OffsetQuery findLocally(TopicPartition partition, ListOffsetsRequest request) {
        return switch (lookup.find(Uuid.ZERO, partition.topic(), partition.partition(), false)) {
            case PartitionLookup.NotHosted(ErrorCode error) -> new OffsetQuery.Failed(error);
            case PartitionLookup.Found(var found) ->
                    OffsetQuery.lookUp(found, OffsetForTime.LATEST, request);
        };
    }

    private static Map<TopicPartition, OffsetQuery> results(
            List<TopicPartition> partitions, ListOffsetsResponse response) {
        Map<TopicPartition, OffsetQuery> results =
                failed(partitions, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        for (var topic : response.topics()) {
            for (var partition : topic.partitions()) {
                ErrorCode error = ErrorCode.of(partition.errorCode());
                results.put(
                        new TopicPartition(topic.name(), partition.partitionIndex()),
                        error == ErrorCode.NONE
                                ? new OffsetQuery.Found(
                                        partition.offset(),
                                        partition.timestamp(),
                                        partition.leaderEpoch())
                                : new OffsetQuery.Failed(error));
            }
        }
        return results;
    }

    private static Map<TopicPartition, OffsetQuery> failed(
            List<TopicPartition> partitions, ErrorCode error) {
        var failed = new HashMap<TopicPartition, OffsetQuery>();
        partitions.forEach(partition -> failed.put(partition, new OffsetQuery.Failed(error)));
        return failed;
    }
}
