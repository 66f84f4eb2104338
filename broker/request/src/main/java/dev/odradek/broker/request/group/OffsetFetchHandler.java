package dev.odradek.broker.request.group;

import dev.odradek.broker.coordinator.ClusterTopics;
import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.OffsetFetchRequest;
import dev.odradek.wire.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import dev.odradek.wire.message.OffsetFetchRequest.OffsetFetchRequestTopics;
import dev.odradek.wire.message.OffsetFetchResponse;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponseGroup;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponsePartitions;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponseTopics;
import java.util.ArrayList;
import java.util.List;

/// Handles OffsetFetch. Requests name a single group before version 8, and any number from then on.
/// Source: Kafka 4.3.1 KafkaApis; KIP-709 (multiple groups), KIP-848 (topic IDs since version 10).
public final class OffsetFetchHandler
        implements RequestHandler<OffsetFetchRequest, OffsetFetchResponse> {
    private static final int MANY_GROUPS_SINCE = 8;
    private static final int TOPIC_IDS_SINCE = 10;

    private final CoordinatorRuntime<?> groups;
    private final ClusterTopics topics;

    public OffsetFetchHandler(CoordinatorRuntime<?> groups, ClusterTopics topics) {
        this.groups = groups;
        this.topics = topics;
    }

    @Override
    public Api<OffsetFetchRequest, OffsetFetchResponse> api() {
        return Apis.OFFSET_FETCH;
    }

    @Override
    public void handle(
            RequestContext context,
            OffsetFetchRequest request,
            Responder<OffsetFetchResponse> reply) {
        reply.collect(request.groups(), named -> fetch(context, request.groups(named), reply));
    }

    private void fetch(
            RequestContext context,
            OffsetFetchRequest request,
            Responder<OffsetFetchResponse> reply) {
        int version = context.apiVersion();
        boolean byId = version >= TOPIC_IDS_SINCE;
        OffsetFetchRequest multiGroup =
                version >= MANY_GROUPS_SINCE ? request : OffsetFetchVersions.multiGroup(request);
        var unknown = new ArrayList<List<OffsetFetchResponseTopics>>(multiGroup.groups().size());
        for (OffsetFetchRequestGroup group : multiGroup.groups()) {
            unknown.add(byId ? resolveTopicIds(context, group) : List.of());
        }
        groups.submitEach(
                Apis.OFFSET_FETCH,
                context,
                byGroup(multiGroup),
                fetched -> {
                    var response = new OffsetFetchResponse();
                    for (int i = 0; i < fetched.size(); i++) {
                        OffsetFetchResponseGroup group = fetched.get(i).groups().getFirst();
                        if (byId && group.errorCode() == ErrorCode.NONE.code()) {
                            addTopicIds(group);
                            group.topics().addAll(unknown.get(i));
                        }
                        response.groups().add(group);
                    }
                    reply.send(
                            version >= MANY_GROUPS_SINCE
                                    ? response
                                    : OffsetFetchVersions.singleGroup(response));
                });
    }

    private static List<OffsetFetchRequest> byGroup(OffsetFetchRequest request) {
        if (request.groups().size() == 1) {
            return List.of(request);
        }
        return request.groups().stream()
                .map(group ->
                        new OffsetFetchRequest()
                                .requireStable(request.requireStable())
                                .groups(List.of(group)))
                .toList();
    }

    /// Resolves the topic IDs of a group to names. Unknown topics are removed from the request and
    /// returned as error entries for the response.
    private List<OffsetFetchResponseTopics> resolveTopicIds(
            RequestContext context, OffsetFetchRequestGroup group) {
        List<OffsetFetchRequestTopics> requested = group.topics();
        if (requested == null) {
            return List.of();
        }
        var known = new ArrayList<OffsetFetchRequestTopics>(requested.size());
        var unknown = new ArrayList<OffsetFetchResponseTopics>();
        for (OffsetFetchRequestTopics topic : requested) {
            String name =
                    context.mayResolve(topic.topicId()) ? topics.nameOf(topic.topicId()) : null;
            if (name != null) {
                known.add(topic.name(name));
                continue;
            }
            var unknownTopic = new OffsetFetchResponseTopics().topicId(topic.topicId());
            for (int partition : topic.partitionIndexes()) {
                unknownTopic
                        .partitions()
                        .add(
                                new OffsetFetchResponsePartitions()
                                        .partitionIndex(partition)
                                        .committedOffset(-1)
                                        .errorCode(ErrorCode.UNKNOWN_TOPIC_ID.code()));
            }
            unknown.add(unknownTopic);
        }
        group.topics(known);
        return unknown;
    }

    /// Fills in the missing topic IDs of a response, as is needed when the request was for all
    /// topics, and drops the topics that no longer exist.
    private void addTopicIds(OffsetFetchResponseGroup response) {
        response.topics()
                .removeIf(topic -> {
                    if (topic.topicId().isZero()) {
                        topic.topicId(topics.idOf(topic.name()));
                    }
                    return topic.topicId().isZero();
                });
    }
}
