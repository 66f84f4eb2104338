package dev.odradek.broker.request.group;

import dev.odradek.broker.coordinator.ClusterTopics;
import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.OffsetDeleteRequest;
import dev.odradek.wire.message.OffsetDeleteRequest.OffsetDeleteRequestTopic;
import dev.odradek.wire.message.OffsetDeleteResponse;
import dev.odradek.wire.message.OffsetDeleteResponse.OffsetDeleteResponsePartition;
import dev.odradek.wire.message.OffsetDeleteResponse.OffsetDeleteResponseTopic;

/// Handles OffsetDelete, which deletes the committed offsets of topics that no member of the group
/// subscribes to.
public final class OffsetDeleteHandler
        implements RequestHandler<OffsetDeleteRequest, OffsetDeleteResponse> {
    private final CoordinatorRuntime<?> groups;
    private final ClusterTopics topics;

    public OffsetDeleteHandler(CoordinatorRuntime<?> groups, ClusterTopics topics) {
        this.groups = groups;
        this.topics = topics;
    }

    @Override
    public Api<OffsetDeleteRequest, OffsetDeleteResponse> api() {
        return Apis.OFFSET_DELETE;
    }

    @Override
    public void handle(
            RequestContext context,
            OffsetDeleteRequest request,
            Responder<OffsetDeleteResponse> reply) {
        var known = new OffsetDeleteRequest().groupId(request.groupId());
        var missing = new OffsetDeleteResponse();
        for (OffsetDeleteRequestTopic topic : request.topics()) {
            var exists = new OffsetDeleteRequestTopic().name(topic.name());
            var unknown = new OffsetDeleteResponseTopic().name(topic.name());
            for (var partition : topic.partitions()) {
                if (topics.hasPartition(topic.name(), partition.partitionIndex())) {
                    exists.partitions().add(partition);
                } else {
                    unknown.partitions()
                            .add(
                                    new OffsetDeleteResponsePartition()
                                            .partitionIndex(partition.partitionIndex())
                                            .errorCode(
                                                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code()));
                }
            }
            if (!exists.partitions().isEmpty()) {
                known.topics().add(exists);
            }
            if (!unknown.partitions().isEmpty()) {
                missing.topics().add(unknown);
            }
        }
        groups.submit(
                Apis.OFFSET_DELETE, context, known, deleted -> reply.send(merge(missing, deleted)));
    }

    /// Merges the errors for missing partitions with the coordinator's response, so that each topic
    /// appears once. If the coordinator returned a group-level error, only that error is returned.
    private static OffsetDeleteResponse merge(
            OffsetDeleteResponse missing, OffsetDeleteResponse deleted) {
        if (deleted.errorCode() != ErrorCode.NONE.code()) {
            return deleted;
        }
        for (OffsetDeleteResponseTopic unknown : missing.topics()) {
            deleted.topics().stream()
                    .filter(topic -> topic.name().equals(unknown.name()))
                    .findFirst()
                    .ifPresentOrElse(
                            topic -> topic.partitions().addAll(unknown.partitions()),
                            () -> deleted.topics().add(unknown));
        }
        return deleted;
    }
}
