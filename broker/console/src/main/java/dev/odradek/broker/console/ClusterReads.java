package dev.odradek.broker.console;

import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.access.Access;
import dev.odradek.broker.access.HttpAuthenticator;
import dev.odradek.broker.access.LoginMethod;
import dev.odradek.broker.net.http.HttpPages.Request;
import dev.odradek.broker.net.http.HttpPages.Responder;
import dev.odradek.broker.security.acl.Authorizer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.slf4j.LoggerFactory;

/// Guards the routes that programs call with credentials in each request, such as `/metrics`. They
/// require the Describe permission on the cluster.
final class ClusterReads {
    /// The maximum number of queued and running reads. The connection limit does not bound them,
    /// because a read keeps running when its connection is closed to make room for another.
    static final int READS_MAX = 256;

    private static final BugLog bugs = new BugLog(LoggerFactory.getLogger(ClusterReads.class));
    private static final Map<String, String> BEARER_CHALLENGE =
            Map.of(
                    "WWW-Authenticate", "Bearer realm=\"odradek\"",
                    "Content-Type", "text/plain; charset=utf-8");

    private final Semaphore permits = new Semaphore(READS_MAX);
    private final Access access;
    private final WorkerPool workers;
    private final TaskQueue timer;
    private final int failureDelayMs;

    /// @param workers the threads that verify credentials and write responses
    /// @param failureDelayMs how long the response to a wrong credential is delayed
    ClusterReads(Access access, WorkerPool workers, TaskQueue timer, int failureDelayMs) {
        this.access = access;
        this.workers = workers;
        this.timer = timer;
        this.failureDelayMs = failureDelayMs;
    }

    /// Runs `send` on a worker if the request is authorized, and rejects the request otherwise.
    ///
    /// @param subject a capitalized plural for error messages, such as `Metrics`
    void serve(String subject, Request request, Responder reply, Runnable send) {
        if (!permits.tryAcquire()) {
            reply.text(503, "Too many scrapes are in progress; try again");
            return;
        }
        boolean isAccepted =
                workers.tryExecute(() -> {
                    try {
                        check(subject, request, reply, send);
                    } finally {
                        permits.release();
                    }
                });
        if (!isAccepted) {
            permits.release();
            reply.text(503, "The node is shutting down");
        }
    }

    private void check(String subject, Request request, Responder reply, Runnable send) {
        String noun = subject.toLowerCase(Locale.ROOT);
        try {
            switch (access.check(request)) {
                case ALLOWED -> send.run();
                case NO_CREDENTIALS -> requestCredentials(subject, request, reply);
                case INVALID_CREDENTIALS ->
                        timer.schedule(
                                failureDelayMs, () -> rejectCredentials(subject, request, reply));
                case FORBIDDEN ->
                        reply.text(
                                403,
                                "Access denied: reading "
                                        + noun
                                        + " requires the Describe permission on the cluster");
            }
        } catch (Authorizer.AuthorizerFailedException e) {
            reply.text(503, "Could not authorize the request: " + e.getMessage());
        } catch (RuntimeException | LinkageError | VirtualMachineError e) {
            bugs.report("collecting " + noun, e);
            reply.text(500, "Could not collect " + noun + "; see the server log");
        }
    }

    private void requestCredentials(String subject, Request request, Responder reply) {
        HttpAuthenticator authenticator = access.authenticator();
        if (authenticator.hasBearerTokens()
                && LoginMethod.PASSWORD.obstacle(authenticator, request) != null) {
            challenge(
                    subject,
                    LoginMethod.OAUTH_TOKEN,
                    request,
                    reply,
                    subject + " require authentication: send an OAuth bearer token");
        } else {
            challenge(
                    subject,
                    LoginMethod.PASSWORD,
                    request,
                    reply,
                    subject + " require authentication: send a user name and password");
        }
    }

    private void rejectCredentials(String subject, Request request, Responder reply) {
        HttpAuthenticator authenticator = access.authenticator();
        LoginMethod method =
                authenticator.bearerToken(request) == null
                        ? LoginMethod.PASSWORD
                        : LoginMethod.OAUTH_TOKEN;
        if (method.isConfigured(authenticator)) {
            challenge(subject, method, request, reply, method.rejection());
        } else {
            reply.requireAuthentication(method.rejection());
        }
    }

    /// Sends an HTTP authentication challenge if the credential could be accepted on this
    /// connection, and 403 otherwise. A needless challenge could make a client send the credential
    /// unprotected.
    private void challenge(
            String subject, LoginMethod method, Request request, Responder reply, String message) {
        String obstacle = method.obstacle(access.authenticator(), request);
        if (obstacle != null) {
            reply.text(403, subject + " require authentication. " + obstacle);
        } else if (method == LoginMethod.PASSWORD) {
            reply.requireAuthentication(message);
        } else {
            reply.send(401, BEARER_CHALLENGE, (message + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }
}
