package dev.odradek.broker.audit;

import static dev.odradek.broker.audit.ChangeSet.fields;

import dev.odradek.broker.audit.ChangeSet.Key;
import dev.odradek.wire.json.JsonObject;
import dev.odradek.wire.message.AlterShareGroupOffsetsRequest;
import dev.odradek.wire.message.AlterShareGroupOffsetsResponse;
import dev.odradek.wire.message.DeleteGroupsRequest;
import dev.odradek.wire.message.DeleteGroupsResponse;
import dev.odradek.wire.message.DeleteShareGroupOffsetsRequest;
import dev.odradek.wire.message.DeleteShareGroupOffsetsResponse;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.OffsetCommitResponse;
import dev.odradek.wire.message.OffsetDeleteRequest;
import dev.odradek.wire.message.OffsetDeleteResponse;
import java.util.function.Consumer;

/// The [readers][AuditedApis] of the requests that change the offsets of groups.
final class OffsetAudit {
    private static final int TOPIC_IDS_SINCE = 10;

    private OffsetAudit() {}

    /// Omits the metadata of the offsets, which is the application's data.
    static Consumer<OffsetCommitResponse> commitOffsets(
            OffsetCommitRequest request, ChangeSet changes) {
        String group = request.groupId();
        boolean byId = changes.context().apiVersion() >= TOPIC_IDS_SINCE;
        changes.markAs(new ChangeSet.Routine(group));
        for (var topic : request.topics()) {
            String id = byId ? topic.topicId().toString() : topic.name();
            String name = byId ? changes.topicName(topic.topicId()) : topic.name();
            for (var partition : topic.partitions()) {
                int index = partition.partitionIndex();
                changes.add(
                        new Key(id, index),
                        () ->
                                partition(group, name, index)
                                        .with("offset", partition.committedOffset()));
            }
        }
        return response -> {
            for (var topic : response.topics()) {
                String id = byId ? topic.topicId().toString() : topic.name();
                for (var result : topic.partitions()) {
                    changes.result(new Key(id, result.partitionIndex()), result.errorCode());
                }
            }
        };
    }

    static Consumer<OffsetDeleteResponse> deleteOffsets(
            OffsetDeleteRequest request, ChangeSet changes) {
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                int index = partition.partitionIndex();
                changes.add(
                        new Key(topic.name(), index),
                        () -> partition(request.groupId(), topic.name(), index));
            }
        }
        return response -> {
            changes.otherwise(response.errorCode());
            for (var topic : response.topics()) {
                for (var result : topic.partitions()) {
                    changes.result(
                            new Key(topic.name(), result.partitionIndex()), result.errorCode());
                }
            }
        };
    }

    static Consumer<DeleteGroupsResponse> deleteGroups(
            DeleteGroupsRequest request, ChangeSet changes) {
        request.groupsNames()
                .forEach(group -> changes.add(Key.of(group), () -> fields("group", group)));
        return response ->
                response.results()
                        .forEach(result ->
                                changes.result(Key.of(result.groupId()), result.errorCode()));
    }

    static Consumer<AlterShareGroupOffsetsResponse> alterShareOffsets(
            AlterShareGroupOffsetsRequest request, ChangeSet changes) {
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                int index = partition.partitionIndex();
                changes.add(
                        new Key(topic.topicName(), index),
                        () ->
                                partition(request.groupId(), topic.topicName(), index)
                                        .with("offset", partition.startOffset()));
            }
        }
        return response -> {
            changes.otherwise(response.errorCode());
            for (var topic : response.responses()) {
                for (var result : topic.partitions()) {
                    changes.result(
                            new Key(topic.topicName(), result.partitionIndex()),
                            result.errorCode());
                }
            }
        };
    }

    static Consumer<DeleteShareGroupOffsetsResponse> deleteShareOffsets(
            DeleteShareGroupOffsetsRequest request, ChangeSet changes) {
        for (var topic : request.topics()) {
            changes.add(
                    Key.of(topic.topicName()),
                    () -> fields("group", request.groupId()).with("topic", topic.topicName()));
        }
        return response -> {
            changes.otherwise(response.errorCode());
            response.responses()
                    .forEach(result ->
                            changes.result(Key.of(result.topicName()), result.errorCode()));
        };
    }

    private static JsonObject partition(String group, String topic, int index) {
        return fields("group", group).with("topic", topic).with("partition", index);
    }
}
