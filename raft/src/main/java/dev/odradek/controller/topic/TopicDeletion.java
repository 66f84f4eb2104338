package dev.odradek.controller.topic;

import dev.odradek.controller.decision.BrokerFiles;
import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.decision.Decision;
import dev.odradek.controller.spi.ApiError;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.controller.spi.ControllerSettings;
import dev.odradek.controller.spi.MutationQuota;
import dev.odradek.controller.spi.MutationQuotas;
import dev.odradek.metadata.ProtectedTopics;
import dev.odradek.metadata.TopicImage;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DeleteTopicsRequest;
import dev.odradek.wire.message.DeleteTopicsResponse;
import dev.odradek.wire.metadata.RemoveTopicRecord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Deletes topics by name or by ID. Source: Kafka 4.3.1 ControllerApis.deleteTopics.
public final class TopicDeletion {
    /// The first request version that supports TOPIC_DELETION_DISABLED.
    private static final int DELETION_DISABLED_ERROR_VERSION = 3;

    /// The first request version that supports THROTTLING_QUOTA_EXCEEDED. Source: KIP-599.
    private static final int STRICT_QUOTA_VERSION = 5;

    private final ControllerSettings settings;
    private final BrokerFiles files;
    private final MutationQuotas quotas;

    public TopicDeletion(ControllerSettings settings, BrokerFiles files, MutationQuotas quotas) {
        this.settings = settings;
        this.files = files;
        this.quotas = quotas;
    }

    /// Deletes the requested topics. Each topic succeeds or fails independently, and a topic that
    /// is listed twice fails.
    public Decision<DeleteTopicsResponse> delete(
            ClusterView view, ControllerContext context, DeleteTopicsRequest request) {
        if (!settings.deleteTopicEnable()) {
            return Decision.responseOnly(
                    Apis.DELETE_TOPICS.errorReply(
                            request,
                            context.apiVersion(),
                            context.apiVersion() < DELETION_DISABLED_ERROR_VERSION
                                    ? ErrorCode.INVALID_REQUEST
                                    : ErrorCode.TOPIC_DELETION_DISABLED));
        }
        var response = new DeleteTopicsResponse();
        var names = new Requested<String>();
        var ids = new Requested<Uuid>();
        request.topicNames().forEach(names::add);
        for (var topic : request.topics()) {
            String name = topic.name();
            boolean hasId = !topic.topicId().equals(Uuid.ZERO);
            if (name == null && hasId) {
                ids.add(topic.topicId());
            } else if (name != null && !hasId) {
                names.add(name);
            } else {
                addResult(
                        response,
                        name,
                        topic.topicId(),
                        new ApiError(
                                ErrorCode.INVALID_REQUEST,
                                hasId
                                        ? "You may not specify both topic name and topic id."
                                        : "Neither topic name nor id were specified."));
            }
        }
        for (var name : names.duplicates) {
            addResult(response, name, Uuid.ZERO, invalid("Duplicate topic name."));
        }
        for (var id : ids.duplicates) {
            addResult(response, null, id, invalid("Duplicate topic id."));
        }
        Map<Uuid, TopicImage> toDelete = new LinkedHashMap<>();
        for (var id : ids.unique) {
            TopicImage topic = view.image().topics().topic(id);
            if (topic == null) {
                addResult(response, null, id, ApiError.of(ErrorCode.UNKNOWN_TOPIC_ID));
            } else {
                toDelete.put(id, topic);
            }
        }
        for (var name : names.unique) {
            TopicImage topic = view.image().topics().topic(name);
            if (topic == null) {
                addResult(
                        response,
                        name,
                        Uuid.ZERO,
                        ApiError.of(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
            } else if (ids.duplicates.contains(topic.id()) || toDelete.containsKey(topic.id())) {
                toDelete.remove(topic.id());
                addResult(
                        response,
                        name,
                        topic.id(),
                        invalid(
                                "The provided topic name maps to an ID that was already supplied."));
            } else {
                toDelete.put(topic.id(), topic);
            }
        }
        if (InternalTopicChecks.mustWait(
                view.image(), files, toDelete.values().stream().map(TopicImage::name))) {
            return Decision.responseOnly(
                    Apis.DELETE_TOPICS.errorReply(
                            request, context.apiVersion(), BrokerFiles.INCOMPLETE.code()));
        }
        var records = new ArrayList<VersionedRecord>();
        MutationQuota quota = quotas.of(context, STRICT_QUOTA_VERSION);
        ProtectedTopics protectedTopics = view.configs().protectedTopics(view.image().configs());
        for (var topic : toDelete.values()) {
            ApiError unsafe =
                    protectedTopics.contains(topic.name())
                            ? new ApiError(
                                    ErrorCode.POLICY_VIOLATION,
                                    ProtectedTopics.rejection("delete", topic.name()))
                            : InternalTopicChecks.delete(view.image(), files, topic.name());
            ApiError error = unsafe.isFailure() ? unsafe : quota.take(topic.partitions().size());
            if (!error.isFailure()) {
                records.add(VersionedRecord.of(new RemoveTopicRecord().topicId(topic.id()), 0));
            }
            addResult(response, topic.name(), topic.id(), error);
        }
        response.throttleTimeMs(quota.throttleTimeMs());
        return Decision.atomic(records, response);
    }

    /// Separates the values that were requested once from the duplicates.
    private static final class Requested<T> {
        final Set<T> unique = new LinkedHashSet<>();
        final Set<T> duplicates = new LinkedHashSet<>();

        void add(T value) {
            if (duplicates.contains(value) || !unique.add(value)) {
                unique.remove(value);
                duplicates.add(value);
            }
        }
    }

    private static ApiError invalid(String message) {
        return new ApiError(ErrorCode.INVALID_REQUEST, message);
    }

    private static void addResult(
            DeleteTopicsResponse response, @Nullable String name, Uuid id, ApiError error) {
        response.responses()
                .add(
                        new DeleteTopicsResponse.DeletableTopicResult()
                                .name(name)
                                .topicId(id)
                                .errorCode(error.code().code())
                                .errorMessage(error.message()));
    }
}
