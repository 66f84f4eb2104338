package dev.odradek.broker.tier.topic;

import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.LogSlice;
import dev.odradek.wire.Api;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.FetchResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/// Passes requests to this broker's own handlers, without a socket, authorization or quotas. A
/// broker therefore needs no permissions for the partitions that it leads, and need not be able to
/// reach its own advertised address.
///
/// Thread-safe.
final class LocalRequests {
    private static final BugLog bugs = new BugLog(LoggerFactory.getLogger(TopicCatalog.class));

    private final RequestDispatcher dispatcher;
    private final ConnectionState connection;
    private final WorkerPool workers;
    private final Clock clock;

    /// @param loop the event loop on which the handlers run
    /// @param workers read fetched records from the disk
    LocalRequests(
            RequestDispatcher dispatcher,
            String listener,
            TaskQueue loop,
            WorkerPool workers,
            Clock clock) {
        this.dispatcher = dispatcher;
        this.connection =
                ConnectionState.internal(InternalTopics.REMOTE_LOG_METADATA, listener, loop);
        this.workers = workers;
        this.clock = clock;
    }

    /// Calls `onDone` at most once, on any thread. It is not called if the node shuts down.
    <Q extends Message, R extends Message> void send(
            Api<Q, R> api,
            Q request,
            String clientId,
            int timeoutMs,
            Consumer<PeerOutcome<R>> onDone) {
        @SuppressWarnings("unchecked") // The dispatcher finds a handler by the key of its API.
        var handler =
                (RequestHandler<Q, R>)
                        Objects.requireNonNull(dispatcher.handler(ListenerRole.BROKER, api.key()));
        short version = handler.versions().highest();
        connection
                .loop()
                .tryExecute(() -> {
                    var call = new Call<>(version, timeoutMs, onDone);
                    var context =
                            new RequestContext(version, 0, clientId, clock.nanoTime(), connection);
                    if (!bugs.run(
                            "handling a local request for remote log metadata",
                            () -> handler.handle(context, request, call))) {
                        call.fail("the request failed");
                    }
                });
    }

    /// Ends the fetches that are waiting for records.
    void close() {
        connection.loop().tryExecute(connection::closed);
    }

    private final class Call<R extends Message> implements Responder<R> {
        private final short version;
        private final Consumer<PeerOutcome<R>> onDone;
        private final AtomicBoolean isDone = new AtomicBoolean();
        private final ScheduledTask timeout;

        Call(short version, int timeoutMs, Consumer<PeerOutcome<R>> onDone) {
            this.version = version;
            this.onDone = onDone;
            this.timeout =
                    connection
                            .loop()
                            .schedule(
                                    timeoutMs,
                                    () -> fail("no response within " + timeoutMs + " ms"));
        }

        @Override
        public void send(R response) {
            List<FetchResponse.PartitionData> inFiles = inFiles(response);
            if (inFiles.isEmpty()) {
                complete(new PeerOutcome.Responded<>(response, version));
            } else if (!workers.tryExecute(() -> load(response, inFiles))) {
                inFiles.forEach(partition -> slice(partition).release());
            }
        }

        private void load(R response, List<FetchResponse.PartitionData> inFiles) {
            for (var partition : inFiles) {
                LogSlice slice = slice(partition);
                ByteBuf records = Unpooled.buffer(slice.sizeBytes());
                try {
                    slice.readInto(records);
                } catch (IOException | LogFailureException e) {
                    fail("the log cannot be read: " + e.getMessage());
                } finally {
                    slice.release();
                }
                partition.records(new BufferedRecords(records));
            }
            complete(new PeerOutcome.Responded<>(response, version));
        }

        @Override
        public void sendNothing() {
            fail("the request had no response");
        }

        @Override
        public void closeConnection(String reason) {
            fail(reason);
        }

        void fail(String reason) {
            complete(new PeerOutcome.Failed<>(false, reason));
        }

        private void complete(PeerOutcome<R> outcome) {
            if (isDone.compareAndSet(false, true)) {
                timeout.cancel();
                onDone.accept(outcome);
            }
        }
    }

    /// Returns the partitions of a response whose records are still in a segment file.
    private static List<FetchResponse.PartitionData> inFiles(Message response) {
        return response instanceof FetchResponse fetched
                ? fetched.responses().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .filter(partition -> partition.records() instanceof LogSlice)
                        .toList()
                : List.of();
    }

    private static LogSlice slice(FetchResponse.PartitionData partition) {
        return (LogSlice) Objects.requireNonNull(partition.records());
    }
}
