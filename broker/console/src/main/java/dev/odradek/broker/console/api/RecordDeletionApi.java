package dev.odradek.broker.console.api;

import static dev.odradek.broker.console.api.ConsoleOperation.postWithPreview;
import static dev.odradek.broker.console.api.ConsoleOperation.to;
import static dev.odradek.metadata.AclOperation.DELETE;
import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.ResourceType.TOPIC;

import dev.odradek.broker.console.cluster.BrokerCall;
import dev.odradek.broker.console.cluster.ConsoleNode;
import dev.odradek.broker.console.cluster.ConsolePermissions;
import dev.odradek.broker.console.cluster.ConsoleUser;
import dev.odradek.broker.console.cluster.NodeRequests;
import dev.odradek.broker.console.cluster.Offsets;
import dev.odradek.broker.console.cluster.Topics;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import dev.odradek.log.OffsetForTime;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.json.JsonObject;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DeleteRecordsRequest;
import dev.odradek.wire.message.DeleteRecordsRequest.DeleteRecordsPartition;
import dev.odradek.wire.message.DeleteRecordsRequest.DeleteRecordsTopic;
import dev.odradek.wire.message.DeleteRecordsResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/// The console operation that deletes the oldest records of a topic. The preview returns an offset
/// for each partition, and the deletion requires them, so that it never includes records that have
/// arrived since.
public record RecordDeletionApi(
        ConsoleNode node,
        ConsolePermissions permissions,
        Topics topics,
        Offsets offsets,
        NodeRequests requests) {
    private static final int REPLICATION_TIMEOUT_MS = 10_000;
    private static final int RESPONSE_TIMEOUT_MS = 15_000;

    public List<ConsoleOperation> operations() {
        return List.of(
                postWithPreview(
                        "topics/delete-records",
                        this::run,
                        to(DESCRIBE, TOPIC),
                        to(DELETE, TOPIC)));
    }

    private JsonObject run(ConsoleUser user, Input input) {
        TopicImage topic = topics.find(user, input.text("name"));
        permissions.require(user, DELETE, TOPIC, topic.name());
        // A leader that runs Kafka would not protect all of these.
        if (node.isInternal(topic.name())
                || topic.name().equals(InternalTopics.REMOTE_LOG_METADATA)) {
            throw ConsoleException.of(
                    ErrorCode.INVALID_TOPIC_EXCEPTION,
                    "The records of the internal topic " + topic.name() + " cannot be deleted");
        }
        if (input.has("id") && !input.text("id").equals(topic.id().toString())) {
            throw ConsoleException.of(
                    ErrorCode.UNKNOWN_TOPIC_ID,
                    "Topic " + topic.name() + " was deleted and created again since the preview");
        }
        return input.flag("preview") ? preview(user, topic, input) : delete(user, topic, input);
    }

    /// Without `partition` it covers all partitions, and without `offset` all their records.
    private JsonObject preview(ConsoleUser user, TopicImage topic, Input input) {
        if (input.has("offset") && !input.has("partition")) {
            throw ConsoleException.badRequest("offset requires a partition");
        }
        Collection<Integer> partitions =
                input.has("partition") ? List.of(partition(input)) : topic.partitions().keySet();
        Map<Integer, Long> starts = offsets.at(user, topic, partitions, OffsetForTime.EARLIEST);
        Map<Integer, Long> ends = offsets.at(user, topic, partitions, OffsetForTime.LATEST);
        var rows = new ArrayList<JsonObject>();
        for (int index : partitions) {
            long start = starts.getOrDefault(index, 0L);
            long end = ends.getOrDefault(index, 0L);
            long offset = input.number("offset", 0, end, end);
            if (offset > start) {
                rows.add(
                        new JsonObject()
                                .with("partition", index)
                                .with("start", start)
                                .with("offset", offset));
            }
        }
        return new JsonObject()
                .with("name", topic.name())
                .with("id", topic.id().toString())
                .with("partitions", rows);
    }

    private static int partition(Input input) {
        return (int) input.number("partition", 0, Integer.MAX_VALUE);
    }

    /// Lists the partitions that have `failed` in the result, so that the audit log shows a partial
    /// deletion.
    private JsonObject delete(ConsoleUser user, TopicImage topic, Input input) {
        var targets = new TreeMap<Integer, Long>();
        for (Input each : input.objects("partitions")) {
            if (targets.put(partition(each), each.number("offset", 0, Long.MAX_VALUE)) != null) {
                throw ConsoleException.badRequest(
                        "Partition " + partition(each) + " is listed twice");
            }
        }
        if (targets.isEmpty()) {
            throw ConsoleException.badRequest(
                    "partitions must list each partition with its first offset to keep");
        }
        SortedMap<Integer, ConsoleException> failures = send(user, topic, targets);
        if (failures.size() == targets.size()) {
            throw failures.firstEntry().getValue();
        }
        return new JsonObject()
                .with("name", topic.name())
                .with("deleted", targets.size() - failures.size())
                .with("failed", List.copyOf(failures.keySet()))
                .with(
                        "reason",
                        failures.isEmpty() ? null : failures.firstEntry().getValue().text());
    }

    /// Returns the errors by partition.
    private SortedMap<Integer, ConsoleException> send(
            ConsoleUser user, TopicImage topic, Map<Integer, Long> targets) {
        var calls = new LinkedHashMap<List<Integer>, BrokerCall<DeleteRecordsResponse>>();
        Offsets.byLeader(topic, targets.keySet())
                .forEach((leader, led) ->
                        calls.put(
                                led,
                                new BrokerCall<>(
                                        requests,
                                        user,
                                        leader,
                                        Apis.DELETE_RECORDS,
                                        request(topic, led, targets))));
        var failures = new TreeMap<Integer, ConsoleException>();
        for (var call : calls.entrySet()) {
            try {
                for (var result :
                        call.getValue()
                                .await(RESPONSE_TIMEOUT_MS)
                                .topics()
                                .getFirst()
                                .partitions()) {
                    if (result.errorCode() != ErrorCode.NONE.code()) {
                        failures.put(
                                result.partitionIndex(), explain(ErrorCode.of(result.errorCode())));
                    }
                }
            } catch (ConsoleException e) {
                call.getKey().forEach(index -> failures.put(index, e));
            }
        }
        return failures;
    }

    private static DeleteRecordsRequest request(
            TopicImage topic, List<Integer> partitions, Map<Integer, Long> targets) {
        var named = new DeleteRecordsTopic().name(topic.name());
        for (int index : partitions) {
            named.partitions()
                    .add(
                            new DeleteRecordsPartition()
                                    .partitionIndex(index)
                                    .offset(Objects.requireNonNull(targets.get(index))));
        }
        var request = new DeleteRecordsRequest().timeoutMs(REPLICATION_TIMEOUT_MS);
        request.topics().add(named);
        return request;
    }

    private static ConsoleException explain(ErrorCode error) {
        return ConsoleException.of(
                error,
                switch (error) {
                    case POLICY_VIOLATION ->
                            "Records can be deleted only if the topic's cleanup.policy includes delete";
                    case OFFSET_OUT_OF_RANGE -> "The offset is beyond the end of the partition";
                    case REQUEST_TIMED_OUT ->
                            "Not all replicas have confirmed the deletion yet; check the start offsets";
                    default -> error.message();
                });
    }
}
