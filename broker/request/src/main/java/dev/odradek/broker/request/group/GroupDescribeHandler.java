package dev.odradek.broker.request.group;

import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.dispatch.Reply;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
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
    private final BooleanSupplier isServed;
    private final DescribedKind<Q, R, G> kind;

    /// @param isServed whether this group type is currently enabled in the cluster
    public GroupDescribeHandler(
            CoordinatorRuntime<?> groups, BooleanSupplier isServed, DescribedKind<Q, R, G> kind) {
        this.groups = groups;
        this.isServed = isServed;
        this.kind = kind;
    }

    @Override
    public Api<Q, R> api() {
        return kind.api();
    }

    @Override
    public void handle(RequestContext context, Q request, Reply<R> reply) {
        if (!isServed.getAsBoolean()) {
            reply.send(
                    api().errorReply(request, context.apiVersion(), ErrorCode.UNSUPPORTED_VERSION));
            return;
        }
        List<G> described = new ArrayList<>();
        var ids = new ArrayList<>(kind.ids().apply(request));
        if (ids.removeIf(String::isEmpty)) {
            described.add(kind.refused().apply(ErrorCode.INVALID_GROUP_ID.code()));
        }
        List<Q> parts = groups.byShard(ids).stream().map(kind.request()).toList();
        groups.askEach(
                api(),
                context,
                parts,
                answers -> {
                    answers.forEach(answer -> described.addAll(kind.groups().apply(answer)));
                    if (kind.wantsOperations().test(request)) {
                        described.stream()
                                .filter(group ->
                                        kind.errorCode().apply(group) == ErrorCode.NONE.code())
                                .forEach(group ->
                                        kind.operations()
                                                .accept(group, AuthorizedOperations.GROUP));
                    }
                    reply.send(kind.response().apply(described));
                });
    }
}
