package dev.odradek.broker.replica;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.broker.fetch.PipelineTags.Receipt;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.FetchableTopicResponse;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends the requests of a [ReplicaFetcher], and passes their responses to it in order.
///
/// ```
///   sent -> received -> waits for the earlier appends and flushes -> processed -> next request
///        -> failed: new session, after a backoff; the responses of the old one are ignored
/// ```
///
/// The leader parks a fetch until it has something to return. A partition added in the meantime is
/// sent in another request. The responses of a pipelined session that have waited are processed
/// together, so they share one write, one flush and one acknowledgement.
@OwnedBy("the fetcher's event loop")
final class FetchCycle {
    private static final Logger log = LoggerFactory.getLogger(FetchCycle.class);
    private static final BugLog bugs = new BugLog(log);
    private static final int UNREGISTERED_BACKOFF_MS = 20;
    private static final int DIRECTORY_POLL_MS = 20;

    private final LeaderLink link;
    private final FetcherSettings settings;
    private final ReplicaFetchSession session;
    private final FetchWindow window;
    private final @Nullable FetchPacer pacer;
    private final Fetcher fetcher;
    private final ArrayDeque<Received> received = new ArrayDeque<>();
    // Whether the leader's session lacks a partition or its new log start offset.
    private boolean hasUrgentChanges;
    private int failures;
    private @Nullable ScheduledTask backoffTask;
    private boolean closed;

    interface Fetcher {
        /// The followed partitions, in fetch order.
        Collection<FollowedPartition> partitions();

        /// Returns false while a fetched partition is being appended to or flushed.
        boolean prepareFetch();

        /// @param request the number of the latest request that the leader had applied
        void onPartition(PartitionId key, PartitionData data, long request);

        /// Starts the work that the calls of [#onPartition] have gathered.
        void submit();
    }

    /// @param retained the records that have outlived the channel's callback
    private record Received(
            FetchWindow.Request request,
            PeerOutcome<FetchResponse> outcome,
            List<ByteBuf> retained) {
        void retain(FetchResponse response) {
            for (FetchableTopicResponse topic : response.responses()) {
                for (PartitionData data : topic.partitions()) {
                    retained.add(BufferedRecords.bufferOf(data.records()).retain());
                }
            }
        }
    }

    FetchCycle(
            LeaderLink link,
            FetcherSettings settings,
            ReplicaFetchSession session,
            FetchWindow window,
            @Nullable FetchPacer pacer,
            Fetcher fetcher) {
        this.link = link;
        this.settings = settings;
        this.session = session;
        this.window = window;
        this.pacer = pacer;
        this.fetcher = fetcher;
    }

    /// Lets the next request leave although the leader has parked the earlier ones.
    void onUrgentChange() {
        hasUrgentChanges = true;
    }

    /// Processes the responses and sends the requests that are due.
    void advance() {
        while (!received.isEmpty() && fetcher.prepareFetch()) {
            if (window.mustAcknowledge()) {
                // Otherwise a steady stream of responses would keep the log busy, and unreported.
                sendDue();
            }
            do {
                process(received.remove());
            } while (session.isPipelined() && !received.isEmpty());
            fetcher.submit();
        }
        sendDue();
    }

    void close() {
        closed = true;
        if (backoffTask != null) {
            backoffTask.cancel();
        }
        received.forEach(this::release);
        received.clear();
    }

    // --- Requests --------------------------------------------------------------------------------

    private void sendDue() {
        while (isRequestDue()) {
            long epoch = link.brokerEpoch().getAsLong();
            if (epoch < 0) {
                // Until this process is registered, another process may be running with the same
                // broker ID, and the leader would credit these fetches to it.
                backOff(UNREGISTERED_BACKOFF_MS);
                return;
            }
            int paceMs = pacer == null ? 0 : pacer.waitMs();
            if (paceMs > 0) {
                backOff(paceMs);
                return;
            }
            if (!fetcher.prepareFetch()) {
                return;
            }
            send(epoch);
        }
    }

    private boolean isRequestDue() {
        return !closed
                && backoffTask == null
                && (window.outstanding() == 0
                        || (session.isEstablished() && window.hasRoom(hasUrgentChanges)))
                && hasPartitionIn(FetchState.Phase.FETCHING);
    }

    private boolean hasPartitionIn(FetchState.Phase phase) {
        for (FollowedPartition partition : fetcher.partitions()) {
            if (partition.state().phase() == phase) {
                return true;
            }
        }
        return false;
    }

    private void send(long brokerEpoch) {
        FetchRequest body = session.next();
        if (pacer != null) {
            body.minBytes(1).maxBytes(Math.min(body.maxBytes(), pacer.responseBytesMax()));
        }
        if (session.isPipelined()) {
            // A parked request would delay a reauthentication, and the acknowledgements behind it.
            body.maxWaitMs(
                    Math.clamp(
                            link.channel().untilReauthenticationMs(),
                            0,
                            Math.max(0, body.maxWaitMs())));
        }
        if (!session.isEstablished() && hasPartitionIn(FetchState.Phase.AWAITING_DIRECTORY)) {
            // Without a session, that partition cannot rejoin until this request has returned.
            body.maxWaitMs(Math.min(body.maxWaitMs(), DIRECTORY_POLL_MS));
        }
        FetchWindow.Request request = window.add(session.requests(), body.maxWaitMs());
        if (session.mayBePipelined()) {
            window.grant(request).addTo(body);
        }
        hasUrgentChanges = session.isPipelined() && session.hasRejoiningPartitions();
        link.meters().requests().mark(1);
        link.deadlines().expect(link.leaderId(), settings.waitMsMax());
        link.channel()
                .send(
                        Apis.FETCH,
                        session.signed(body, brokerEpoch),
                        settings.timeoutMs(),
                        outcome -> onOutcome(request, outcome));
    }

    private void backOff(long ms) {
        backoffTask =
                link.channel()
                        .loop()
                        .schedule(
                                ms,
                                () -> {
                                    backoffTask = null;
                                    advance();
                                });
    }

    // --- Responses -------------------------------------------------------------------------------

    private void onOutcome(FetchWindow.Request request, PeerOutcome<FetchResponse> outcome) {
        if (closed) {
            window.remove(request);
            return;
        }
        var latest = new Received(request, outcome, new ArrayList<>());
        received.add(latest);
        if (outcome instanceof PeerOutcome.Responded<FetchResponse>(FetchResponse response, _)) {
            link.deadlines().settle(link.leaderId());
            if (window.outstanding() > received.size()) {
                link.deadlines().expect(link.leaderId(), settings.waitMsMax());
            }
            if (received.size() > 1 || !fetcher.prepareFetch()) {
                latest.retain(response);
            }
        }
        advance();
    }

    /// Fetching continues even if the processing throws.
    private void process(Received next) {
        try {
            if (session.isCurrent(next.request().number())) {
                switch (next.outcome()) {
                    case PeerOutcome.Responded<FetchResponse>(FetchResponse response, _) ->
                            onResponse(next.request(), response);
                    case PeerOutcome.Failed<FetchResponse> failed -> onFailure(failed.reason());
                    case PeerOutcome.Unsupported<FetchResponse> _ ->
                            onFailure("the broker supports no usable version of Fetch");
                }
            }
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            bugs.report("processing a fetch response from broker " + link.leaderId(), bug);
            onFailure(bug.toString());
        } finally {
            release(next);
        }
    }

    private void release(Received done) {
        window.remove(done.request());
        done.retained().forEach(ByteBuf::release);
    }

    private void onResponse(FetchWindow.Request request, FetchResponse response) {
        // Without a pipeline, the next request supersedes this one, which may then get an error.
        boolean decidesSession = session.isPipelined() || request.number() == session.requests();
        ErrorCode error = ErrorCode.of(response.errorCode());
        switch (error) {
            case NONE -> {
                if (failures > 0) {
                    log.info("Resumed replica fetching from broker {}", link.leaderId());
                    failures = 0;
                }
                Receipt receipt = Receipt.find(response);
                session.onResponse(response.sessionId(), receipt != null);
                if (receipt != null) {
                    window.onReceipt(request, receipt);
                }
                deliver(
                        response,
                        request.number() + (receipt == null ? 0 : receipt.laterRequests()));
                if (response.sessionId() == 0 && decidesSession) {
                    resetSession();
                }
            }
            case FETCH_SESSION_ID_NOT_FOUND,
                    INVALID_FETCH_SESSION_EPOCH,
                    FETCH_SESSION_TOPIC_ID_ERROR -> {
                if (decidesSession) {
                    resetSession();
                }
            }
            default -> onFailure(error.toString());
        }
    }

    private void deliver(FetchResponse response, long appliedRequest) {
        for (FetchableTopicResponse topic : response.responses()) {
            for (PartitionData data : topic.partitions()) {
                fetcher.onPartition(
                        new PartitionId(topic.topicId(), data.partitionIndex()),
                        data,
                        appliedRequest);
            }
        }
    }

    private void onFailure(String reason) {
        if (failures == 0) {
            log.warn("Replica fetch from broker {} failed, retrying: {}", link.leaderId(), reason);
        }
        resetSession();
        if (backoffTask == null) {
            backOff(settings.backoffMs(failures++));
        }
    }

    private void resetSession() {
        session.reset(fetcher.partitions());
        window.reset();
    }
}
