package dev.odradek.broker.security.acl;

import static dev.odradek.broker.security.acl.Rule.authorizedOperations;
import static dev.odradek.broker.security.acl.Rule.each;
import static dev.odradek.broker.security.acl.Rule.eachWithin;
import static dev.odradek.broker.security.acl.Rule.orOnCluster;
import static dev.odradek.broker.security.acl.Rule.when;
import static dev.odradek.metadata.AclOperation.ALTER;
import static dev.odradek.metadata.AclOperation.CREATE;
import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.AclOperation.DESCRIBE_CONFIGS;
import static dev.odradek.metadata.ResourceType.CLUSTER;
import static dev.odradek.metadata.ResourceType.TOPIC;

import dev.odradek.broker.security.acl.Action.Purpose;
import dev.odradek.broker.security.acl.Rule.Effect;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.PrivilegedConfigs;
import dev.odradek.metadata.ResourceType;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.MetadataMessages;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreatePartitionsRequest;
import dev.odradek.wire.message.CreatePartitionsResponse;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsResponse;
import dev.odradek.wire.message.CreateTopicsResponse.CreatableTopicResult;
import dev.odradek.wire.message.DescribeTopicPartitionsRequest;
import dev.odradek.wire.message.DescribeTopicPartitionsResponse;
import dev.odradek.wire.message.DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponseTopic;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataRequest.MetadataRequestTopic;
import dev.odradek.wire.message.MetadataResponse;
import dev.odradek.wire.message.MetadataResponse.MetadataResponseTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Rules for describing and creating topics, and for adding partitions. If the client may not
/// describe a topic, the response never reveals whether that topic exists.
final class TopicRules {
    private static final short AUTHORIZATION_FAILED = TOPIC.authorizationError().code();
    private static final int ALLOW_AUTO_CREATION_SINCE = 4;

    private TopicRules() {}

    static void addTo(RuleTable table) {
        table.broker(
                Apis.METADATA,
                Rule.of(DESCRIBE, TOPIC, Effect.EACH, TopicRules::describe),
                when(
                        "automatic creation of a missing topic",
                        orOnCluster(
                                CREATE,
                                Rule.of(CREATE, TOPIC, Effect.EACH, TopicRules::createOnFirstUse))),
                authorizedOperations(CLUSTER, AuthorizedOperationsFilter::filterMetadata));
        table.broker(
                Apis.DESCRIBE_TOPIC_PARTITIONS,
                Rule.of(DESCRIBE, TOPIC, Effect.EACH, TopicRules::describePartitions));
        table.controller(
                Apis.CREATE_TOPICS,
                orOnCluster(
                        CREATE,
                        eachWithin(
                                CREATE,
                                TOPIC,
                                CreateTopicsRequest::topics,
                                (_, topic) ->
                                        topic.name().equals("__cluster_metadata")
                                                ? null
                                                : topic.name(),
                                CreateTopicsResponse::topics)),
                when(
                        "to create a mirror, or to restore a topic from remote storage",
                        Rule.request(
                                AclOperation.ALTER,
                                CLUSTER,
                                request ->
                                        isPrivileged(request) ? ResourceType.CLUSTER_NAME : null)),
                when(
                        "to see the configs of the new topic",
                        Rule.of(
                                DESCRIBE_CONFIGS,
                                TOPIC,
                                Effect.FILTER,
                                TopicRules::describeCreated)));
        table.controller(
                Apis.CREATE_PARTITIONS,
                each(
                        ALTER,
                        TOPIC,
                        CreatePartitionsRequest::topics,
                        topic -> topic.name(),
                        CreatePartitionsResponse::results));
    }

    // Metadata.

    private static void describe(CheckedRequest<MetadataRequest, MetadataResponse> request) {
        List<MetadataRequestTopic> topics = request.message().topics();
        if (topics == null || (topics.isEmpty() && request.version() == 0)) {
            request.onResponse(response -> {
                List<MetadataResponseTopic> listed = response.topics();
                request.preauthorize(
                        DESCRIBE, TOPIC, Purpose.FILTER, listed, MetadataResponseTopic::name);
                listed.removeIf(topic -> {
                    String name = topic.name();
                    return name != null
                            && !request.isAllowed(DESCRIBE, TOPIC, name, Purpose.FILTER);
                });
            });
        } else {
            request.preauthorize(
                    DESCRIBE, TOPIC, Purpose.ACCESS, topics, topic -> name(request, topic));
            removeDenied(request, topics, name -> request.isAllowed(DESCRIBE, TOPIC, name));
        }
    }

    private static void createOnFirstUse(
            CheckedRequest<MetadataRequest, MetadataResponse> request) {
        List<MetadataRequestTopic> topics = request.message().topics();
        boolean autoCreates =
                request.cluster().createsTopics()
                        && (request.version() < ALLOW_AUTO_CREATION_SINCE
                                || request.message().allowAutoTopicCreation());
        if (topics != null && autoCreates) {
            removeDenied(
                    request,
                    topics,
                    name -> exists(request, name) || request.isAllowed(CREATE, TOPIC, name));
        }
    }

    /// Returns the topic's name, or null for an unknown topic ID.
    private static @Nullable String name(CheckedRequest<?, ?> request, MetadataRequestTopic topic) {
        return topic.topicId().isZero() ? topic.name() : request.topicName(topic.topicId());
    }

    private static boolean exists(CheckedRequest<?, ?> request, String name) {
        return request.cluster().image().topics().topic(name) != null;
    }

    private static void removeDenied(
            CheckedRequest<MetadataRequest, MetadataResponse> request,
            List<MetadataRequestTopic> topics,
            Predicate<String> isAllowed) {
        List<MetadataRequestTopic> denied = new ArrayList<>();
        topics.removeIf(topic -> {
            String name = name(request, topic);
            if (name == null || isAllowed.test(name)) {
                return false;
            }
            denied.add(topic);
            return true;
        });
        if (denied.isEmpty()) {
            return;
        }
        if (topics.isEmpty() && request.version() == 0) {
            // All requested topics were denied, so the list is now empty. In version 0, the handler
            // treats an empty list as a request for all topics, so remove the topics that it
            // returns.
            request.onResponse(response ->
                    response.topics().removeIf(topic -> topic.errorCode() != AUTHORIZATION_FAILED));
        }
        request.onResponse(response -> {
            for (MetadataRequestTopic topic : MetadataMessages.distinct(denied)) {
                response.topics()
                        .add(
                                new MetadataResponseTopic()
                                        .name(topic.name())
                                        .topicId(topic.topicId())
                                        .errorCode(AUTHORIZATION_FAILED));
            }
        });
    }

    // DescribeTopicPartitions.

    /// Restricts the request to the topics that the client may describe, starting at the cursor.
    private static void describePartitions(
            CheckedRequest<DescribeTopicPartitionsRequest, DescribeTopicPartitionsResponse>
                    request) {
        DescribeTopicPartitionsRequest message = request.message();
        var cursor = message.cursor();
        String first = cursor == null ? "" : cursor.topicName();
        boolean isAll = message.topics().isEmpty();
        SortedSet<String> named = new TreeSet<>();
        message.topics().forEach(topic -> named.add(topic.name()));
        if (!isAll && cursor != null && !named.contains(first)) {
            return; // The handler rejects this request.
        }
        var names =
                isAll
                        ? request.cluster().image().topics().byName().tailMap(first, true).keySet()
                        : named.tailSet(first);
        List<DescribeTopicPartitionsRequest.TopicRequest> visible = new ArrayList<>();
        List<DescribeTopicPartitionsResponseTopic> denied = new ArrayList<>();
        for (String name : names) {
            if (visible.size() > Math.max(message.responsePartitionLimit(), 1)) {
                break; // The page is full, so the response will have a cursor.
            }
            if (request.isAllowed(DESCRIBE, TOPIC, name, isAll ? Purpose.FILTER : Purpose.ACCESS)) {
                visible.add(new DescribeTopicPartitionsRequest.TopicRequest().name(name));
            } else if (!isAll) {
                denied.add(
                        new DescribeTopicPartitionsResponseTopic()
                                .name(name)
                                .errorCode(AUTHORIZATION_FAILED));
            }
        }
        if (visible.isEmpty()) {
            var emptyResponse = new DescribeTopicPartitionsResponse();
            emptyResponse.topics().addAll(denied);
            request.respondWith(emptyResponse);
            return;
        }
        message.topics(visible);
        String next = visible.getFirst().name();
        if (cursor != null && !next.equals(first)) {
            cursor.topicName(next).partitionIndex(0);
        }
        request.onResponse(response -> {
            AuthorizedOperationsFilter.filterTopics(request, response);
            response.topics().addAll(denied);
        });
    }

    // CreateTopics.

    private static boolean isPrivileged(CreateTopicsRequest request) {
        return request.topics().stream().anyMatch(PrivilegedConfigs::areSetBy);
    }

    /// Omits the configs of created topics unless the client has DESCRIBE_CONFIGS permission on the
    /// topic. Permission to create a topic does not imply DESCRIBE_CONFIGS.
    private static void describeCreated(
            CheckedRequest<CreateTopicsRequest, CreateTopicsResponse> request) {
        request.onResponse(response -> {
            for (CreatableTopicResult topic : response.topics()) {
                if (topic.errorCode() == AUTHORIZATION_FAILED) {
                    topic.errorMessage("Authorization failed.");
                } else if (topic.errorCode() == ErrorCode.NONE.code()
                        && !request.isAllowed(
                                DESCRIBE_CONFIGS, TOPIC, topic.name(), Purpose.FILTER)) {
                    topic.numPartitions(-1)
                            .replicationFactor((short) -1)
                            .configs(List.of())
                            .topicConfigErrorCode(AUTHORIZATION_FAILED);
                }
            }
        });
    }
}
