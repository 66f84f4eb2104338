package dev.odradek.broker.security.acl;

import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.dispatch.DelegatingHandler;
import dev.odradek.broker.dispatch.FrameProgress;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.Message;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.LoggerFactory;

/// Passes the authorized part of a request to the handler, and responds to the rest with
/// authorization errors.
///
/// An authorizer that may block is called on a worker thread, both before the handler runs and when
/// the response must be completed. Appends stay in order, because a Produce request holds its frame
/// meanwhile; see [FrameProgress].
record AuthorizedHandler<Q extends Message, R extends Message>(
        RequestHandler<Q, R> delegate, EnforcedAuthorization authorization)
        implements DelegatingHandler<Q, R> {
    private static final BugLog bugs = new BugLog(LoggerFactory.getLogger(AuthorizedHandler.class));

    @Override
    public RequestHandler<Q, R> afterAuthorization(UnaryOperator<RequestHandler<Q, R>> step) {
        return new AuthorizedHandler<>(step.apply(delegate), authorization);
    }

    @Override
    public void handle(RequestContext context, Q request, Responder<R> reply) {
        WorkerPool workers = authorization.workers(context.role());
        if (workers == null || !authorization.checksBeforeHandling(context.role(), api())) {
            proceed(context, request, reply, check(context, request));
        } else {
            workers.tryExecute(() ->
                    runGuarded(
                            context, request, reply, () -> checkOnWorker(context, request, reply)));
        }
    }

    private void checkOnWorker(RequestContext context, Q request, Responder<R> reply) {
        CheckedRequest<Q, R> checked = check(context, request);
        Runnable next = () -> proceed(context, request, reply, checked);
        context.loop().tryExecute(() -> runGuarded(context, request, reply, next));
    }

    private CheckedRequest<Q, R> check(RequestContext context, Q request) {
        return authorization.check(context.role(), api(), context, request);
    }

    private void proceed(
            RequestContext context, Q request, Responder<R> reply, CheckedRequest<Q, R> checked) {
        R errorResponse = checked.errorResponse();
        if (errorResponse == null) {
            delegate.handle(
                    context.authorizedAgainst(checked.cluster().image()),
                    request,
                    checked.isComplete()
                            ? reply
                            : completingReply(context, request, checked, reply));
        } else if (failure(request, context.apiVersion()) == null) {
            reply.closeConnection("authorization failed for a request that expects no response");
        } else {
            reply.send(errorResponse);
        }
    }

    /// Runs `work` and responds with an error if it throws, because no caller would handle the
    /// exception.
    private void runGuarded(RequestContext context, Q request, Responder<R> reply, Runnable work) {
        try {
            work.run();
        } catch (MalformedMessageException e) {
            reply.closeConnection(api().key() + ": " + e.getMessage());
        } catch (Authorizer.AuthorizerFailedException _) {
            fail(context, request, reply);
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            bugs.report(
                    "handling " + api().key() + " v" + context.apiVersion(),
                    " from " + context.connection(),
                    bug);
            fail(context, request, reply);
        }
    }

    private void fail(RequestContext context, Q request, Responder<R> reply) {
        R response = failure(request, context.apiVersion());
        if (response == null) {
            reply.closeConnection("the request failed");
        } else {
            reply.send(response);
        }
    }

    private Responder<R> completingReply(
            RequestContext context, Q request, CheckedRequest<Q, R> checked, Responder<R> reply) {
        return new Responder<>() {
            @Override
            public void send(R response) {
                WorkerPool workers = authorization.workers(context.role());
                if (workers == null) {
                    reply.send(checked.complete(response));
                } else {
                    workers.tryExecute(() ->
                            runGuarded(
                                    context,
                                    request,
                                    reply,
                                    () -> reply.send(checked.complete(response))));
                }
            }

            @Override
            public FrameProgress frameProgress() {
                return reply.frameProgress();
            }

            @Override
            public void sendNothing() {
                reply.closeConnection(
                        "authorization failed for part of a request that expects no response");
            }

            @Override
            public void build(long entries, Runnable work) {
                reply.build(entries, work);
            }

            @Override
            public <K> void collect(List<K> keys, Consumer<List<K>> work) {
                reply.collect(keys, work);
            }

            @Override
            public void closeConnection(String reason) {
                reply.closeConnection(reason);
            }
        };
    }
}
