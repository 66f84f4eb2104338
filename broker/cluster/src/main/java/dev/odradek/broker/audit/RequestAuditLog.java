package dev.odradek.broker.audit;

import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.LargeResponses;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs the requests that change the cluster, with their sender and their outcome. A forwarded
/// request is logged by both the broker and the controller, because either may run Kafka.
///
/// Thread-safe.
public final class RequestAuditLog {
    private static final Logger log = LoggerFactory.getLogger(RequestAuditLog.class);
    private static final BugLog bugs = new BugLog(log);

    private final Supplier<ClusterImage> image;
    private final AuditLines lines;
    private final AuditWriter writer;

    /// @param thread a pool of one thread; owned by the caller
    public RequestAuditLog(WorkerPool thread, Clock clock, Supplier<ClusterImage> image) {
        this.image = image;
        this.lines = new AuditLines(log, clock);
        this.writer = new AuditWriter(thread);
    }

    /// Wraps the handlers of the audited APIs. They must already authorize their requests, so that
    /// denied ones are logged too.
    public List<RequestHandler<?, ?>> watch(List<RequestHandler<?, ?>> handlers) {
        return handlers.stream().<RequestHandler<?, ?>>map(this::watch).toList();
    }

    <Q extends Message, R extends Message> RequestHandler<Q, R> watch(
            RequestHandler<Q, R> handler) {
        if (!AuditedApis.isAudited(handler.api().key())) {
            return handler;
        }
        return new AuditedHandler<>(
                handler.api().key() == ApiKey.INCREMENTAL_ALTER_CONFIGS
                        ? handler.afterAuthorization(next -> new LogLevelHandler<>(next, this))
                        : handler,
                this);
    }

    /// Logs topics that this broker creates because a client has used them.
    ///
    /// @return the callback to pass to the controller in place of `onResponse`
    public Consumer<CreateTopicsResponse> watchAutoCreation(
            RequestContext cause,
            CreateTopicsRequest request,
            Consumer<CreateTopicsResponse> onResponse) {
        var changes = new ChangeSet("Automatic topic creation", cause, image);
        Consumer<CreateTopicsResponse> results = TopicAudit.createTopics(request, changes);
        return response ->
                complete(
                        changes, () -> results.accept(response), () -> onResponse.accept(response));
    }

    /// Returns an empty set for the changes of a request, or null if the request is not logged. The
    /// console logs its actions itself.
    @Nullable ChangeSet begin(Api<?, ?> api, RequestContext context) {
        ConnectionState connection = context.connection();
        return connection.isInternal() || connection.isConsole() || !log.isInfoEnabled()
                ? null
                : new ChangeSet("Request " + api.key(), context, image);
    }

    /// Logs changes before they have an outcome, and then runs `next` on the writer's thread.
    void announce(ChangeSet set, Runnable next) {
        writer.writeBefore(
                () -> new AuditText(set, null, set.changes()).forEachLine(log::info), next);
    }

    /// Logs the outcome of a request, and runs `respond` once, on any thread.
    ///
    /// @param readResults copies the results from the response to `set`
    void complete(ChangeSet set, Runnable readResults, Runnable respond) {
        if (isLarge(set)) {
            completeOnWriter(set, readResults, respond);
            return;
        }
        bugs.run("reading a response for the audit log", readResults);
        // The results may add changes, such as the ACLs that a filter has matched.
        if (isLarge(set)) {
            completeOnWriter(set, () -> {}, respond);
            return;
        }
        var due = new ArrayList<AuditLines.Line>();
        bugs.run("formatting the audit log", () -> lines.format(set, due::add));
        if (due.isEmpty()) {
            respond.run();
        } else {
            long chars = due.stream().mapToLong(line -> line.text().length()).sum();
            writer.write(chars, () -> due.forEach(AuditLines.Line::write), respond);
        }
    }

    private static boolean isLarge(ChangeSet set) {
        return set.size() > LargeResponses.ENTRIES_ON_LOOP_MAX;
    }

    /// The response waits, so that the request's share of the heap bounds the queued work.
    private void completeOnWriter(ChangeSet set, Runnable readResults, Runnable respond) {
        writer.writeBefore(
                () -> {
                    readResults.run();
                    lines.format(set, AuditLines.Line::write);
                },
                respond);
    }
}
