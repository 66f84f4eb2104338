package dev.odradek.broker.security.acl;

import dev.odradek.base.logging.BugLog;
import dev.odradek.broker.dispatch.FrameReading;
import dev.odradek.broker.dispatch.HandlerBefore;
import dev.odradek.broker.dispatch.Reply;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.Message;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.LoggerFactory;

/// Passes the authorized part of a request to the handler, and responds to the rest with
/// authorization errors.
///
/// An authorizer that may block is called on a worker thread, both before the handler runs and when
/// the response must be completed.
record AuthorizedHandler<Q extends Message, R extends Message>(
        RequestHandler<Q, R> handler, EnforcedAuthorization authorization)
        implements HandlerBefore<Q, R> {
    private static final BugLog bugs = new BugLog(LoggerFactory.getLogger(AuthorizedHandler.class));

    @Override
    public void handle(RequestContext context, Q request, Reply<R> reply) {
        Aside aside = authorization.aside(context.role());
        if (aside == null || !authorization.isAsked(context.role(), api())) {
            goOn(context, request, reply, check(context, request));
            return;
        }
        var checked = new AtomicReference<CheckedRequest<Q, R>>();
        aside.ask(
                context.connection(),
                () -> guard(context, request, reply, () -> checked.set(check(context, request))),
                () -> {
                    CheckedRequest<Q, R> found = checked.get();
                    if (found != null) {
                        guard(context, request, reply, () -> goOn(context, request, reply, found));
                    }
                });
    }

    private CheckedRequest<Q, R> check(RequestContext context, Q request) {
        return authorization.check(context.role(), api(), context, request);
    }

    private void goOn(
            RequestContext context, Q request, Reply<R> reply, CheckedRequest<Q, R> checked) {
        R refusal = checked.refusal();
        if (refusal == null) {
            handler.handle(
                    context.authorizedAgainst(checked.cluster().image()),
                    request,
                    checked.isWhole() ? reply : completed(context, request, checked, reply));
        } else if (failure(request, context.apiVersion()) == null) {
            reply.closeConnection("authorization failed for a request that expects no response");
        } else {
            reply.send(refusal);
        }
    }

    /// Runs `work` and responds with an error if it throws, because no caller would handle the
    /// exception.
    private void guard(RequestContext context, Q request, Reply<R> reply, Runnable work) {
        try {
            work.run();
        } catch (MalformedMessageException e) {
            reply.closeConnection(api().key() + ": " + e.getMessage());
        } catch (Authorizer.NoAnswerException _) {
            fail(context, request, reply);
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            bugs.report(
                    "handling " + api().key() + " v" + context.apiVersion(),
                    " from " + context.connection(),
                    bug);
            fail(context, request, reply);
        }
    }

    private void fail(RequestContext context, Q request, Reply<R> reply) {
        R response = failure(request, context.apiVersion());
        if (response == null) {
            reply.closeConnection("the request failed");
        } else {
            reply.send(response);
        }
    }

    private Reply<R> completed(
            RequestContext context, Q request, CheckedRequest<Q, R> checked, Reply<R> reply) {
        return new Reply<>() {
            @Override
            public void send(R response) {
                Aside aside = authorization.aside(context.role());
                if (aside == null) {
                    reply.send(checked.complete(response));
                } else {
                    aside.run(() ->
                            guard(
                                    context,
                                    request,
                                    reply,
                                    () -> reply.send(checked.complete(response))));
                }
            }

            @Override
            public FrameReading frameReading() {
                return reply.frameReading();
            }

            @Override
            public void none() {
                reply.closeConnection("authorization failed for part of a request that expects no response");
            }

            @Override
            public void build(long entries, Runnable work) {
                reply.build(entries, work);
            }

            @Override
            public void closeConnection(String reason) {
                reply.closeConnection(reason);
            }
        };
    }
}
