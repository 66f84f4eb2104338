package dev.odradek.broker.security.acl;

import static dev.odradek.broker.security.acl.Rule.before;
import static dev.odradek.broker.security.acl.Rule.each;
import static dev.odradek.broker.security.acl.Rule.eachWithin;
import static dev.odradek.broker.security.acl.Rule.request;
import static dev.odradek.broker.security.acl.Rule.since;
import static dev.odradek.broker.security.acl.Rule.when;
import static dev.odradek.metadata.AclOperation.DELETE;
import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.AclOperation.READ;
import static dev.odradek.metadata.ResourceType.GROUP;
import static dev.odradek.metadata.ResourceType.TOPIC;

import dev.odradek.broker.security.acl.Action.Purpose;
import dev.odradek.broker.security.acl.Rule.Effect;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.OffsetCommitResponse;
import dev.odradek.wire.message.OffsetDeleteRequest;
import dev.odradek.wire.message.OffsetDeleteResponse;
import dev.odradek.wire.message.OffsetFetchRequest;
import dev.odradek.wire.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import dev.odradek.wire.message.OffsetFetchRequest.OffsetFetchRequestTopics;
import dev.odradek.wire.message.OffsetFetchResponse;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponseGroup;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponsePartitions;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponseTopics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Rules for committing, fetching and deleting the offsets of groups.
final class OffsetRules {
    private static final int OFFSET_COMMIT_IDS_SINCE = 10;
    private static final int MANY_GROUPS_SINCE = 8;
    private static final int OFFSET_FETCH_IDS_SINCE = 10;

    private OffsetRules() {}

    static void addTo(RuleTable table) {
        table.broker(
                Apis.OFFSET_COMMIT,
                request(READ, GROUP, OffsetCommitRequest::groupId),
                eachWithin(
                        READ,
                        TOPIC,
                        OffsetCommitRequest::topics,
                        (checked, topic) ->
                                checked.topicName(
                                        OFFSET_COMMIT_IDS_SINCE, topic.topicId(), topic.name()),
                        OffsetCommitResponse::topics));
        table.broker(
                Apis.OFFSET_FETCH,
                before(MANY_GROUPS_SINCE, request(DESCRIBE, GROUP, OffsetFetchRequest::groupId)),
                each(
                        DESCRIBE,
                        GROUP,
                        OffsetFetchRequest::groups,
                        group -> group.groupId(),
                        OffsetFetchResponse::groups),
                before(
                        MANY_GROUPS_SINCE,
                        each(
                                DESCRIBE,
                                TOPIC,
                                OffsetFetchRequest::topics,
                                topic -> topic.name(),
                                OffsetFetchResponse::topics)),
                before(
                        MANY_GROUPS_SINCE,
                        when(
                                "request for all topics",
                                Rule.of(
                                        DESCRIBE,
                                        TOPIC,
                                        Effect.FILTER,
                                        OffsetRules::filterAllTopics))),
                since(
                        MANY_GROUPS_SINCE,
                        Rule.of(DESCRIBE, TOPIC, Effect.EACH, OffsetRules::checkTopicsOfGroups)));
        table.broker(
                Apis.OFFSET_DELETE,
                request(DELETE, GROUP, OffsetDeleteRequest::groupId),
                each(
                        READ,
                        TOPIC,
                        OffsetDeleteRequest::topics,
                        topic -> topic.name(),
                        OffsetDeleteResponse::topics));
    }

    /// Removes the topics that the client may not describe from the response, if a single-group
    /// OffsetFetch request asks for all topics.
    private static void filterAllTopics(
            CheckedRequest<OffsetFetchRequest, OffsetFetchResponse> request) {
        if (request.message().topics() == null) {
            request.onResponse(response ->
                    response.topics().removeIf(topic -> !isVisible(request, topic.name())));
        }
    }

    private static boolean isVisible(CheckedRequest<?, ?> request, String topic) {
        return request.isAllowed(DESCRIBE, TOPIC, topic, Purpose.FILTER);
    }

    /// Authorizes the topics of each group in a multi-group request.
    private static void checkTopicsOfGroups(
            CheckedRequest<OffsetFetchRequest, OffsetFetchResponse> request) {
        var changes = new HashMap<String, Consumer<OffsetFetchResponseGroup>>();
        for (OffsetFetchRequestGroup group : request.message().groups()) {
            List<OffsetFetchRequestTopics> topics = group.topics();
            if (topics == null) {
                changes.merge(
                        group.groupId(),
                        groupResponse ->
                                groupResponse.topics().removeIf(t -> !isVisible(request, t.name())),
                        Consumer::andThen);
                continue;
            }
            List<OffsetFetchResponseTopics> denied = new ArrayList<>();
            topics.removeIf(topic -> {
                String name =
                        request.topicName(OFFSET_FETCH_IDS_SINCE, topic.topicId(), topic.name());
                if (name == null || request.isAllowed(DESCRIBE, TOPIC, name)) {
                    return false;
                }
                denied.add(errorEntry(topic));
                return true;
            });
            if (!denied.isEmpty()) {
                changes.merge(
                        group.groupId(),
                        groupResponse -> groupResponse.topics().addAll(denied),
                        Consumer::andThen);
            }
        }
        if (!changes.isEmpty()) {
            request.onResponse(response -> applyChange(response, changes));
        }
    }

    private static void applyChange(
            OffsetFetchResponse response, Map<String, Consumer<OffsetFetchResponseGroup>> changes) {
        for (OffsetFetchResponseGroup groupResponse : response.groups()) {
            Consumer<OffsetFetchResponseGroup> change = changes.get(groupResponse.groupId());
            if (change != null && groupResponse.errorCode() == ErrorCode.NONE.code()) {
                change.accept(groupResponse);
            }
        }
    }

    private static OffsetFetchResponseTopics errorEntry(OffsetFetchRequestTopics topic) {
        var denied = new OffsetFetchResponseTopics().name(topic.name()).topicId(topic.topicId());
        for (int partition : topic.partitionIndexes()) {
            denied.partitions()
                    .add(
                            new OffsetFetchResponsePartitions()
                                    .partitionIndex(partition)
                                    .committedOffset(-1)
                                    .errorCode(TOPIC.authorizationError().code()));
        }
        return denied;
    }
}
