package dev.odradek.broker.audit;

import static dev.odradek.broker.audit.ChangeSet.fields;

import dev.odradek.broker.audit.ChangeSet.Key;
import dev.odradek.broker.config.LoggableValue;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.json.JsonObject;
import dev.odradek.wire.message.CreatePartitionsRequest;
import dev.odradek.wire.message.CreatePartitionsResponse;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsResponse;
import dev.odradek.wire.message.DeleteRecordsRequest;
import dev.odradek.wire.message.DeleteRecordsResponse;
import dev.odradek.wire.message.DeleteTopicsRequest;
import dev.odradek.wire.message.DeleteTopicsResponse;
import dev.odradek.wire.message.WriteTxnMarkersRequest;
import dev.odradek.wire.message.WriteTxnMarkersResponse;
import java.util.function.Consumer;

/// The [readers][AuditedApis] of the requests that change topics and their records.
final class TopicAudit {
    private TopicAudit() {}

    static Consumer<CreateTopicsResponse> createTopics(
            CreateTopicsRequest request, ChangeSet changes) {
        request.topics().forEach(topic -> changes.add(Key.of(topic.name()), () -> describe(topic)));
        return response -> {
            for (var result : response.topics()) {
                changes.result(Key.of(result.name()), result.errorCode());
                // The request may leave these to the controller's defaults.
                if (result.numPartitions() > 0) {
                    changes.resultFields(
                            Key.of(result.name()),
                            fields("partitions", result.numPartitions())
                                    .with("replicationFactor", result.replicationFactor()));
                }
            }
        };
    }

    private static JsonObject describe(CreateTopicsRequest.CreatableTopic topic) {
        JsonObject fields =
                fields("topic", topic.name())
                        .with("partitions", topic.numPartitions())
                        .with("replicationFactor", topic.replicationFactor());
        var configs = new JsonObject();
        byte type = ConfigResource.Type.TOPIC.code();
        for (var config : topic.configs()) {
            configs.put(config.name(), LoggableValue.of(type, config.name(), config.value()));
        }
        if (!configs.isEmpty()) {
            fields.put("configs", configs);
        }
        if (!topic.assignments().isEmpty()) {
            var replicas = new JsonObject();
            for (var partition : topic.assignments()) {
                replicas.put(Integer.toString(partition.partitionIndex()), partition.brokerIds());
            }
            fields.put("replicas", replicas);
        }
        return fields;
    }

    static Consumer<DeleteTopicsResponse> deleteTopics(
            DeleteTopicsRequest request, ChangeSet changes) {
        request.topicNames()
                .forEach(name -> changes.add(Key.of(name), () -> fields("topic", name)));
        for (var topic : request.topics()) {
            if (topic.topicId().isZero()) {
                changes.add(
                        Key.of(String.valueOf(topic.name())), () -> fields("topic", topic.name()));
            } else {
                String name = changes.topicName(topic.topicId());
                changes.add(
                        key(topic.topicId()),
                        () -> fields("topic", name).with("topicId", topic.topicId()));
            }
        }
        return response -> {
            for (var result : response.responses()) {
                changes.result(Key.of(String.valueOf(result.name())), result.errorCode());
                changes.result(key(result.topicId()), result.errorCode());
            }
        };
    }

    /// The number keeps an ID apart from a topic that has the ID as its name.
    private static Key key(Uuid topicId) {
        return new Key(topicId.toString(), 1);
    }

    static Consumer<CreatePartitionsResponse> createPartitions(
            CreatePartitionsRequest request, ChangeSet changes) {
        for (var topic : request.topics()) {
            changes.add(
                    Key.of(topic.name()),
                    () -> fields("topic", topic.name()).with("partitions", topic.count()));
        }
        return response ->
                response.results()
                        .forEach(result ->
                                changes.result(Key.of(result.name()), result.errorCode()));
    }

    static Consumer<DeleteRecordsResponse> deleteRecords(
            DeleteRecordsRequest request, ChangeSet changes) {
        changes.markAs(new ChangeSet.Routine(null));
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                var key = new Key(topic.name(), partition.partitionIndex());
                changes.add(key, () -> partition(key).with("offset", partition.offset()));
            }
        }
        return response -> {
            for (var topic : response.topics()) {
                for (var result : topic.partitions()) {
                    changes.result(
                            new Key(topic.name(), result.partitionIndex()), result.errorCode());
                }
            }
        };
    }

    /// A tool aborts one producer's transaction at a time, so the producer is not part of the key.
    static Consumer<WriteTxnMarkersResponse> writeMarkers(
            WriteTxnMarkersRequest request, ChangeSet changes) {
        for (var marker : request.markers()) {
            for (var topic : marker.topics()) {
                for (int index : topic.partitionIndexes()) {
                    var key = new Key(topic.name(), index);
                    changes.add(
                            key,
                            () ->
                                    partition(key)
                                            .with("producerId", marker.producerId())
                                            .with("producerEpoch", marker.producerEpoch())
                                            .with(
                                                    "marker",
                                                    marker.transactionResult()
                                                            ? "COMMIT"
                                                            : "ABORT"));
                }
            }
        }
        return response -> {
            for (var marker : response.markers()) {
                for (var topic : marker.topics()) {
                    for (var result : topic.partitions()) {
                        changes.result(
                                new Key(topic.name(), result.partitionIndex()), result.errorCode());
                    }
                }
            }
        };
    }

    /// Returns the fields of a key that consists of a topic and a partition.
    static JsonObject partition(Key key) {
        return fields("topic", key.name()).with("partition", key.number());
    }
}
