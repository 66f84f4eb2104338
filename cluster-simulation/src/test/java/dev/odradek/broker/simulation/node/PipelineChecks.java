package dev.odradek.broker.simulation.node;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.OutgoingResponse;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.pipeline.PendingResponse;
import dev.odradek.broker.pipeline.PipelineObserver;
import dev.odradek.broker.pipeline.RequestPipeline;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.UnsupportedVersionException;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// The invariants of the request pipeline, checked on every connection of every node.
public final class PipelineChecks implements PipelineObserver<PipelineChecks.Request> {
    public static final NamedInvariant NO_BUG = NamedInvariant.of("NoRequestEndsInABug");

    /// A request starts only after all earlier ones have released their frames.
    public static final NamedInvariant REQUESTS_START_IN_ORDER =
            NamedInvariant.of("RequestsStartInOrder");

    /// A request starts only when all earlier ones have completed. The exceptions are consecutive
    /// Produce requests, and the consecutive fetches and offset lookups of a replica.
    public static final NamedInvariant REQUESTS_RUN_IN_ORDER =
            NamedInvariant.of("RequestsRunInOrder");

    /// At most five Produce requests without a producer ID overlap. Their retries are duplicates.
    public static final NamedInvariant DUPLICATES_BOUNDED =
            NamedInvariant.of("DuplicableWritesBounded");

    /// The frames on the wire are the responses that handlers gave, in the order of the requests.
    public static final NamedInvariant RESPONSES_IN_ORDER =
            NamedInvariant.of("ResponsesInRequestOrder");

    /// No request of an open connection starts within the throttle time of an earlier response.
    public static final NamedInvariant THROTTLED_CLIENTS_WAIT =
            NamedInvariant.of("ThrottledClientsWait");

    /// No client quota applies to a request between brokers.
    public static final NamedInvariant BROKERS_NOT_THROTTLED =
            NamedInvariant.of("BrokersNotThrottled");

    public static final NamedInvariant OUTSTANDING_BOUNDED =
            NamedInvariant.of("OutstandingRequestsBounded");

    /// A connection without requests in flight holds no buffer and no part of a budget.
    public static final NamedInvariant MEMORY_RETURNED =
            NamedInvariant.of("ConnectionMemoryReturned");

    /// No request of an open connection starts while its user has no heap for it.
    public static final NamedInvariant HEAP_SHARE_HOLDS = NamedInvariant.of("HeapShareHolds");

    /// A client that has kept up with its responses may disconnect after its last request, as a
    /// producer with acks=0 does.
    public static final NamedInvariant RECEIVED_REQUESTS_READ =
            NamedInvariant.of("ReceivedRequestsRead");

    /// The number of topics with which a Metadata request needs its user's whole share of the heap.
    public static final int HEAVY_TOPICS = 1_000;

    private static final int TOPIC_BYTES_MIN = 6;

    /// Simulated clients have the number 0. The clients of the remote log metadata, to which quotas
    /// apply as in Kafka, do not end with a number.
    private static final Pattern BROKER_CLIENT_ID = Pattern.compile(".*-[1-9][0-9]*");

    private static final int CORRELATION_ID_AT = 2 * Short.BYTES;

    private final ConnectionState connection;
    private final Clock clock;
    private final RequestMemory frames;
    private final ConnectionMemory memory;
    private final Consumer<OutgoingResponse> onEncoded;
    // The requests whose responses may still appear on the wire.
    private final ArrayDeque<Request> inFlight = new ArrayDeque<>();
    private final ConnectionOrder order = new ConnectionOrder(this::report);
    private int outstanding;
    private long throttledUntilNanos;
    private boolean isClosedByNode;

    /// @param onEncoded sees each response before it is written
    PipelineChecks(
            ConnectionState connection,
            Clock clock,
            RequestMemory frames,
            ConnectionMemory memory,
            Consumer<OutgoingResponse> onEncoded) {
        this.connection = connection;
        this.clock = clock;
        this.frames = frames;
        this.memory = memory;
        this.onEncoded = onEncoded;
        this.throttledUntilNanos = clock.nanoTime();
    }

    final class Request extends PendingResponse {
        private final ByteBuf frame;
        private final int correlationId;
        private String clientId = "";
        private boolean hasBegun;

        private Request(
                RequestPipeline<Request> pipeline,
                ByteBuf frame,
                long receivedNanos,
                long startedNanos) {
            super(pipeline, frame, receivedNanos, startedNanos);
            this.frame = frame;
            this.correlationId = frame.getInt(frame.readerIndex() + CORRELATION_ID_AT);
        }

        @Override
        protected void onParsed(RequestContext context, Message request) {
            if (!context.connection().isForwarded()) {
                clientId = context.clientId();
                checkStart(this);
                order.onStart(this, request);
                frames.hold(this, frame, request);
            }
        }

        @Override
        public void awaitHeap(long bytes) {
            checkBegin(this);
            super.awaitHeap(bytes);
        }

        @Override
        public void respond(OutgoingResponse response) {
            order.onComplete(this);
            super.respond(response);
        }

        @Override
        public void completeWithoutResponse() {
            order.onComplete(this);
            super.completeWithoutResponse();
        }

        @Override
        public void close(CloseReason reason, String detail) {
            order.onComplete(this);
            if (reason == CloseReason.BUG) {
                report(NO_BUG, detail);
            }
            super.close(reason, detail);
        }

        @Override
        public String toString() {
            return "request " + correlationId;
        }
    }

    @Override
    public Request newRequest(
            RequestPipeline<Request> pipeline,
            ByteBuf frame,
            long receivedNanos,
            long startedNanos) {
        return new Request(pipeline, frame, receivedNanos, startedNanos);
    }

    @Override
    public void onReceived(Request request) {
        checkMemory();
        if (isHeavy(request.frame)) {
            memory.exhaustRequestShare();
        }
        inFlight.add(request);
        outstanding++;
        if (outstanding > RequestPipeline.MAX_OUTSTANDING && isOpen()) {
            report(OUTSTANDING_BOUNDED, outstanding + " requests are outstanding");
        }
    }

    private void checkStart(Request request) {
        checkBegin(request);
        if (memory.exceedsRequestShare() && isOpen()) {
            report(HEAP_SHARE_HOLDS, request + " starts although the connection holds " + memory);
        }
    }

    /// A request begins with the first attempt to parse it.
    private void checkBegin(Request request) {
        if (request.hasBegun) {
            return;
        }
        request.hasBegun = true;
        for (Request earlier : inFlight) {
            if (earlier.equals(request)) {
                break;
            }
            if (earlier.holdsFrame()) {
                report(REQUESTS_START_IN_ORDER, request + " overtakes " + earlier);
            }
        }
        long earlyNanos = throttledUntilNanos - clock.nanoTime();
        if (earlyNanos > 0 && isOpen()) {
            report(THROTTLED_CLIENTS_WAIT, request + " starts " + earlyNanos + " ns too early");
        }
    }

    @Override
    public void onResponse(Request request, OutgoingResponse response) {
        outstanding--;
        long respondedNanos = request.writtenNanos() - request.responseQueueNanos();
        long untilNanos =
                respondedNanos + TimeUnit.MILLISECONDS.toNanos(response.body().throttleTimeMs());
        if (untilNanos - throttledUntilNanos > 0) {
            throttledUntilNanos = untilNanos;
        }
        if (response.body().throttleTimeMs() > 0
                && connection.role() == ListenerRole.BROKER
                && BROKER_CLIENT_ID.matcher(request.clientId).matches()) {
            report(BROKERS_NOT_THROTTLED, request + " of " + request.clientId + " is throttled");
        }
        onEncoded.accept(response);
    }

    @Override
    public void onNoResponse(Request request) {
        outstanding--;
        inFlight.remove(request);
        if (!connection.isOpen()) {
            checkMemory();
        }
    }

    /// Called when the last byte of a response has left.
    void onSent(ByteBuf frame) {
        int correlationId = frame.getInt(frame.readerIndex());
        Request oldest = inFlight.poll();
        if (oldest == null || oldest.correlationId != correlationId) {
            report(RESPONSES_IN_ORDER, "response " + correlationId + " was sent for " + oldest);
        }
    }

    @Override
    public void onFlushed() {}

    @Override
    public void onClosing(CloseReason reason, String detail) {
        isClosedByNode = true;
    }

    /// @param unread the number of frames that were discarded, although the client had kept up
    void onClosed(int unread) {
        if (unread > 0 && !isClosedByNode) {
            report(RECEIVED_REQUESTS_READ, unread + " requests were discarded");
        }
        checkMemory();
    }

    @Override
    public void onWriteBug(Throwable bug) {
        report(
                ViolationException.causedBy(
                        bug instanceof UnsupportedVersionException
                                ? ReleaseChecks.NOTHING_UNENCODABLE
                                : NO_BUG,
                        bug));
    }

    private void checkMemory() {
        boolean hasNothingToSend = inFlight.isEmpty() || !connection.isOpen();
        if ((outstanding == 0 && memory.holdsRequests())
                || (hasNothingToSend && memory.holdsResponses())
                || (outstanding == 0 && hasNothingToSend && memory.responseHeapBytes() != 0)) {
            report(MEMORY_RETURNED, "idle or closed, but holds " + memory);
        }
    }

    private boolean isOpen() {
        return connection.isOpen() && !isClosedByNode;
    }

    private void report(NamedInvariant invariant, String detail) {
        report(new ViolationException(invariant, "connection %s: %s", connection, detail));
    }

    /// Throws in a task of its own, because the dispatcher turns exceptions into error responses.
    private void report(ViolationException violation) {
        connection
                .loop()
                .tryExecute(() -> {
                    throw violation;
                });
    }

    private static boolean isHeavy(ByteBuf frame) {
        return frame.getShort(frame.readerIndex()) == ApiKey.METADATA.id()
                && frame.readableBytes() > HEAVY_TOPICS * TOPIC_BYTES_MIN;
    }
}
