package dev.odradek.broker.request.group;

import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.request.AuthorizedOperations;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Describes consumer, share or streams groups and their members. Each of these types has its own
/// request and response. Source: Kafka 4.3.1 KafkaApis.
///
/// @param <G> the type of a group in the response
public final class GroupDescribeHandler<Q extends Message, R extends Message, G>
        implements RequestHandler<Q, R> {
    private final CoordinatorRuntime<?> groups;
    private final BooleanSupplier isEnabled;
    private final GroupDescribeApi<Q, R, G> describeApi;

    /// @param isEnabled whether this group type is currently enabled in the cluster
    public GroupDescribeHandler(
            CoordinatorRuntime<?> groups,
            BooleanSupplier isEnabled,
            GroupDescribeApi<Q, R, G> describeApi) {
        this.groups = groups;
        this.isEnabled = isEnabled;
        this.describeApi = describeApi;
    }

    @Override
    public Api<Q, R> api() {
        return describeApi.api();
    }

    @Override
    public void handle(RequestContext context, Q request, Responder<R> reply) {
        if (!isEnabled.getAsBoolean()) {
            reply.send(
                    api().errorReply(request, context.apiVersion(), ErrorCode.UNSUPPORTED_VERSION));
            return;
        }
        reply.collect(
                describeApi.ids().apply(request),
                ids -> describe(context, request, new ArrayList<>(ids), reply));
    }

    private void describe(RequestContext context, Q request, List<String> ids, Responder<R> reply) {
        List<G> described = new ArrayList<>();
        if (ids.removeIf(String::isEmpty)) {
            described.add(describeApi.errorGroup().apply(ErrorCode.INVALID_GROUP_ID.code()));
        }
        List<Q> parts =
                groups.byShard(ids).stream()
                        .map(part -> describeApi.request().apply(request, part))
                        .toList();
        groups.submitEach(
                api(),
                context,
                parts,
                responses -> {
                    responses.forEach(part -> described.addAll(describeApi.groups().apply(part)));
                    if (describeApi.wantsOperations().test(request)) {
                        described.stream()
                                .filter(group ->
                                        describeApi.errorCode().apply(group)
                                                == ErrorCode.NONE.code())
                                .forEach(group ->
                                        describeApi
                                                .operations()
                                                .accept(group, AuthorizedOperations.GROUP));
                    }
                    reply.send(describeApi.response().apply(described));
                });
    }
}
