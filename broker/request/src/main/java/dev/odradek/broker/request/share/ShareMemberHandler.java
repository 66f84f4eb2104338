package dev.odradek.broker.request.share;

import dev.odradek.broker.dispatch.FetchRights;
import dev.odradek.broker.dispatch.Reply;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.request.CurrentLeaders;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The base class for the requests that share group members send to partition leaders.
abstract class ShareMemberHandler<Q extends Message, R extends Message>
        implements RequestHandler<Q, R> {
    /// A member ID is a UUID in text form.
    private static final int MEMBER_ID_LENGTH_MAX = 36;

    private final CurrentLeaders leaders;
    private final BiFunction<RequestContext, Q, FetchRights> rights;
    private final BooleanSupplier isServed;

    /// @param rights returns the read permissions of a member
    /// @param isServed whether share groups are currently enabled in the cluster
    ShareMemberHandler(
            CurrentLeaders leaders,
            BiFunction<RequestContext, Q, FetchRights> rights,
            BooleanSupplier isServed) {
        this.leaders = leaders;
        this.rights = rights;
        this.isServed = isServed;
    }

    /// The group and member IDs of a request, which may be absent.
    record Asking(@Nullable String groupId, @Nullable String memberId) {}

    abstract Asking asking(Q request);

    /// Passes the request to [dev.odradek.broker.share.ShareFetchService].
    abstract void ask(
            RequestContext context,
            Q request,
            String groupId,
            String memberId,
            FetchRights allowed,
            Consumer<R> answer);

    /// Adds the current leaders of the partitions that this broker does not lead (KIP-951).
    abstract void addLeaders(R response, LeadersElsewhere found);

    @Override
    public final void handle(RequestContext context, Q request, Reply<R> reply) {
        Asking asking = asking(request);
        String groupId = asking.groupId();
        String memberId = asking.memberId();
        if (!isServed.getAsBoolean()) {
            refuse(context, request, reply, ErrorCode.UNSUPPORTED_VERSION);
        } else if (groupId == null
                || memberId == null
                || memberId.isEmpty()
                || memberId.length() > MEMBER_ID_LENGTH_MAX) {
            refuse(context, request, reply, ErrorCode.INVALID_REQUEST);
        } else {
            ask(
                    context,
                    request,
                    groupId,
                    memberId,
                    rights.apply(context, request),
                    response -> {
                        addLeaders(response, new LeadersElsewhere(leaders, context.listener()));
                        reply.send(response);
                    });
        }
    }

    private void refuse(RequestContext context, Q request, Reply<R> reply, ErrorCode error) {
        reply.send(api().errorReply(request, context.apiVersion(), error));
    }
}
