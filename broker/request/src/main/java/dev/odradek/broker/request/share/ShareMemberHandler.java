package dev.odradek.broker.request.share;

import dev.odradek.broker.dispatch.FetchAuthorization;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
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
    private static final int MAX_MEMBER_ID_LENGTH = 36;

    private final CurrentLeaders leaders;
    private final BiFunction<RequestContext, Q, FetchAuthorization> permissions;
    private final BooleanSupplier isEnabled;

    /// @param permissions returns the read permissions of a member
    /// @param isEnabled whether share groups are currently enabled in the cluster
    ShareMemberHandler(
            CurrentLeaders leaders,
            BiFunction<RequestContext, Q, FetchAuthorization> permissions,
            BooleanSupplier isEnabled) {
        this.leaders = leaders;
        this.permissions = permissions;
        this.isEnabled = isEnabled;
    }

    /// The group and member IDs of a request, which may be absent.
    record MemberIdentity(@Nullable String groupId, @Nullable String memberId) {}

    abstract MemberIdentity identity(Q request);

    /// Passes the request to [dev.odradek.broker.share.ShareFetchService].
    abstract void process(
            RequestContext context,
            Q request,
            String groupId,
            String memberId,
            FetchAuthorization allowed,
            Consumer<R> onResponse);

    /// Adds the current leaders of the partitions that this broker does not lead (KIP-951).
    abstract void addLeaders(R response, ShareLeaderHints found);

    @Override
    public final void handle(RequestContext context, Q request, Responder<R> reply) {
        MemberIdentity identity = identity(request);
        String groupId = identity.groupId();
        String memberId = identity.memberId();
        if (!isEnabled.getAsBoolean()) {
            reject(context, request, reply, ErrorCode.UNSUPPORTED_VERSION);
        } else if (groupId == null
                || memberId == null
                || memberId.isEmpty()
                || memberId.length() > MAX_MEMBER_ID_LENGTH) {
            reject(context, request, reply, ErrorCode.INVALID_REQUEST);
        } else {
            process(
                    context,
                    request,
                    groupId,
                    memberId,
                    permissions.apply(context, request),
                    response -> {
                        addLeaders(response, new ShareLeaderHints(leaders, context.listener()));
                        reply.send(response);
                    });
        }
    }

    private void reject(RequestContext context, Q request, Responder<R> reply, ErrorCode error) {
        reply.send(api().errorReply(request, context.apiVersion(), error));
    }
}
