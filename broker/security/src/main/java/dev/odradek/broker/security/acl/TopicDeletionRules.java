package dev.odradek.broker.security.acl;

import static dev.odradek.broker.security.acl.Rule.elsewhere;
import static dev.odradek.broker.security.acl.Rule.orOnCluster;
import static dev.odradek.metadata.AclOperation.DELETE;
import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.ResourceType.TOPIC;

import dev.odradek.broker.security.acl.Action.Purpose;
import dev.odradek.broker.security.acl.Rule.Effect;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DeleteTopicsRequest;
import dev.odradek.wire.message.DeleteTopicsRequest.DeleteTopicState;
import dev.odradek.wire.message.DeleteTopicsResponse;
import dev.odradek.wire.message.DeleteTopicsResponse.DeletableTopicResult;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Authorizes DeleteTopics. The controller acts on metadata that is ahead of the published image,
/// so it may know topics that this class cannot see yet. A topic is therefore passed to the
/// controller only if the client may delete it. For every other topic, the lookup in the image only
/// selects the error code and never grants access.
///
/// Source: Kafka 4.3.1 ControllerApis.deleteTopics.
final class TopicDeletionRules {
    private TopicDeletionRules() {}

    static void addTo(RuleTable table) {
        table.controller(
                Apis.DELETE_TOPICS,
                orOnCluster(DELETE, elsewhere(DESCRIBE, TOPIC, Effect.EACH)),
                orOnCluster(
                        DELETE, Rule.of(DELETE, TOPIC, Effect.EACH, TopicDeletionRules::check)));
    }

    private static void check(CheckedRequest<DeleteTopicsRequest, DeleteTopicsResponse> request) {
        List<DeletableTopicResult> errors = new ArrayList<>();
        reject(request.message().topicNames(), name -> byName(request, name), errors);
        reject(request.message().topics(), topic -> byNameOrId(request, topic), errors);
        if (!errors.isEmpty()) {
            request.onResponse(response -> response.responses().addAll(errors));
        }
    }

    /// Removes the topics for which `check` returns an error, and adds these errors to `errors`.
    private static <T> void reject(
            List<T> topics,
            Function<T, @Nullable DeletableTopicResult> check,
            List<DeletableTopicResult> errors) {
        topics.removeIf(topic -> {
            DeletableTopicResult error = check.apply(topic);
            return error != null && errors.add(error);
        });
    }

    private static @Nullable DeletableTopicResult byNameOrId(
            CheckedRequest<?, ?> request, DeleteTopicState topic) {
        String name = topic.name();
        Uuid id = topic.topicId();
        if (name == null) {
            return id.isZero()
                    ? invalid(topic, "Neither topic name nor id were specified.")
                    : byId(request, id);
        }
        return id.isZero()
                ? byName(request, name)
                : invalid(topic, "You may not specify both topic name and topic id.");
    }

    private static @Nullable DeletableTopicResult byName(
            CheckedRequest<?, ?> request, String name) {
        if (!request.isAllowed(DESCRIBE, TOPIC, name)) {
            return error(name, Uuid.ZERO, TOPIC.authorizationError());
        }
        if (request.isAllowed(DELETE, TOPIC, name)) {
            return null;
        }
        return request.cluster().image().topics().topic(name) == null
                ? unknown(name, Uuid.ZERO, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
                : error(name, Uuid.ZERO, TOPIC.authorizationError());
    }

    private static @Nullable DeletableTopicResult byId(CheckedRequest<?, ?> request, Uuid id) {
        String name = request.topicName(id);
        if (name == null) {
            return unknown(null, id, ErrorCode.UNKNOWN_TOPIC_ID);
        }
        if (request.isAllowed(DELETE, TOPIC, name)) {
            return null;
        }
        boolean canDescribe = request.isAllowed(DESCRIBE, TOPIC, name, Purpose.FILTER);
        return error(canDescribe ? name : null, id, TOPIC.authorizationError());
    }

    private static DeletableTopicResult invalid(DeleteTopicState topic, String message) {
        return error(topic.name(), topic.topicId(), ErrorCode.INVALID_REQUEST)
                .errorMessage(message);
    }

    private static DeletableTopicResult unknown(@Nullable String name, Uuid id, ErrorCode error) {
        return error(name, id, error).errorMessage(error.message());
    }

    private static DeletableTopicResult error(@Nullable String name, Uuid id, ErrorCode error) {
        return new DeletableTopicResult().name(name).topicId(id).errorCode(error.code());
    }
}
