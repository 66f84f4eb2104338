package dev.odradek.broker.share;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.config.ShareFetchConfig;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.FetchAuthorization;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.fetch.FetchService;
import dev.odradek.broker.liveness.LeaderDoubt;
import dev.odradek.broker.partition.DelayedRequestCounter;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.share.Acknowledgements.Result;
import dev.odradek.log.ReleasableRecords;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.message.ShareAcknowledgeRequest;
import dev.odradek.wire.message.ShareAcknowledgeResponse;
import dev.odradek.wire.message.ShareFetchRequest;
import dev.odradek.wire.message.ShareFetchResponse;
import dev.odradek.wire.message.ShareFetchResponse.PartitionData;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Handles the share sessions, fetches and acknowledgements of share group members. Source:
/// KIP-932, Kafka 4.3.1 SharePartitionManager.
///
/// A request runs on the event loop that received it.
public final class ShareFetchService {
    private static final byte BATCH_OPTIMIZED = 0;
    private static final byte RECORD_LIMIT = 1;

    private final PartitionLookup lookup;
    private final ShareContext context;
    private final ColdReads coldReads;
    private final FetchService.Limits limits;
    private final ShareFetchMeters meters;
    private final ShareSessions sessions;
    private final SharePartitions partitions;
    private final DelayedRequestCounter waiting = new DelayedRequestCounter();

    /// @param sessionsMax `group.share.max.share.sessions`
    public ShareFetchService(
            PartitionLookup lookup,
            ShareContext context,
            ColdReads coldReads,
            FetchService.Limits limits,
            int sessionsMax) {
        this.lookup = lookup;
        this.context = context;
        this.coldReads = coldReads;
        this.limits = limits;
        this.meters = new ShareFetchMeters(context.clock());
        this.sessions = new ShareSessions(sessionsMax, meters);
        this.partitions = new SharePartitions(context, meters);
    }

    /// Returns the fetches that are waiting for records.
    public DelayedRequestCounter waiting() {
        return waiting;
    }

    public ShareFetchMeters meters() {
        return meters;
    }

    public int sessions() {
        return sessions.size();
    }

    /// Returns the number of share-partitions on this broker, one per group and partition.
    int partitions() {
        return partitions.size();
    }

    /// Returns the total number of partitions in all sessions.
    public long sessionPartitions() {
        return sessions.partitions();
    }

    /// Starts handling a fetch and its piggybacked acknowledgements.
    ///
    /// @param callback receives the response on the connection's event loop, with a top-level error
    ///   if the whole request is rejected
    public void fetch(
            RequestContext client,
            ShareFetchRequest request,
            String groupId,
            String memberId,
            FetchAuthorization rights,
            Consumer<ShareFetchResponse> callback) {
        var acknowledgements = Acknowledgements.of(request);
        int epoch = request.shareSessionEpoch();
        if (validationError(request, acknowledgements) instanceof String message) {
            callback.accept(failed(ErrorCode.INVALID_REQUEST).errorMessage(message));
            return;
        }
        List<PartitionId> requestedPartitions = requestedPartitions(request);
        ShareSessions.Current state;
        if (epoch == ShareSessions.INITIAL_EPOCH) {
            ShareSession opened = open(client.connection(), groupId, memberId, requestedPartitions);
            if (opened == null) {
                // Delay the error, or the client would retry immediately.
                client.loop()
                        .schedule(
                                Math.clamp(request.maxWaitMs(), 0, limits.waitMsMax()),
                                () ->
                                        callback.accept(
                                                failed(ErrorCode.SHARE_SESSION_LIMIT_REACHED)));
                return;
            }
            state =
                    new ShareSessions.Current(
                            opened, requestedPartitions, new HashSet<>(requestedPartitions));
        } else {
            switch (sessions.use(
                    groupId,
                    memberId,
                    client.connection(),
                    epoch,
                    requestedPartitions,
                    forgotten(request))) {
                case ShareSessions.Rejected(ErrorCode error) -> {
                    callback.accept(failed(error));
                    return;
                }
                case ShareSessions.Current current -> state = current;
            }
        }
        List<PartitionId> read = state.partitions();
        var fetch =
                new PendingResponse(client, state.session(), epoch, state.unreported(), callback);
        Set<PartitionId> toAuthorize = new LinkedHashSet<>(read);
        toAuthorize.addAll(acknowledgements.partitions());
        TopicAccess.authorize(
                rights,
                List.copyOf(toAuthorize),
                client.loop(),
                access -> {
                    acknowledgements.dispatch(
                            client.apiVersion(),
                            request.isRenewAck(),
                            target(groupId, memberId, access),
                            results -> {
                                new ShareTraffic(lookup, access).acknowledged(results);
                                fetch.acknowledged(results);
                            });
                    fetch.start(request, read, access);
                });
    }

    /// Returns the reason why a fetch is invalid, or null if it is valid.
    private static @Nullable String validationError(
            ShareFetchRequest request, Acknowledgements acknowledgements) {
        byte mode = request.shareAcquireMode();
        if (request.maxRecords() < 0) {
            return "maxRecords is %d, but must be at least 0.".formatted(request.maxRecords());
        }
        if (mode != BATCH_OPTIMIZED && mode != RECORD_LIMIT) {
            return "shareAcquireMode is %d, but must be 0 (batch_optimized) or 1 (record_limit)."
                    .formatted(mode);
        }
        if (request.isRenewAck() && wantsRecords(request)) {
            return "A fetch that renews locks must set maxBytes, minBytes, maxRecords and maxWaitMs to 0.";
        }
        if (request.shareSessionEpoch() == ShareSessions.INITIAL_EPOCH
                && !acknowledgements.isEmpty()) {
            return "A fetch that opens a share session cannot acknowledge records.";
        }
        return null;
    }

    /// Whether the request asks for records or for a wait. A fetch that renews locks must do
    /// neither, because the locks might expire in the meantime (KIP-1222).
    private static boolean wantsRecords(ShareFetchRequest request) {
        return request.maxBytes() != 0
                || request.minBytes() != 0
                || request.maxRecords() != 0
                || request.maxWaitMs() != 0;
    }

    private static List<PartitionId> requestedPartitions(ShareFetchRequest request) {
        var requestedPartitions = new ArrayList<PartitionId>();
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                requestedPartitions.add(
                        new PartitionId(topic.topicId(), partition.partitionIndex()));
            }
        }
        return requestedPartitions;
    }

    private static List<PartitionId> forgotten(ShareFetchRequest request) {
        var forgotten = new ArrayList<PartitionId>();
        for (var topic : request.forgottenTopicsData()) {
            topic.partitions()
                    .forEach(each -> forgotten.add(new PartitionId(topic.topicId(), each)));
        }
        return forgotten;
    }

    private static ShareFetchResponse failed(ErrorCode error) {
        return new ShareFetchResponse().errorCode(error.code());
    }

    /// Assembles the response to one fetch from the read and acknowledgement results.
    private final class PendingResponse {
        private final RequestContext client;
        private final ShareSession session;
        private final int epoch;
        private final Set<PartitionId> unreported;
        private final Consumer<ShareFetchResponse> callback;
        private @Nullable List<Result> acknowledged;
        // Read from another thread only after the event loop has shut down.
        private volatile @Nullable Map<PartitionId, PartitionData> found;
        private @Nullable Runnable cancelFetch;
        private final Runnable releaseOnClose = this::releaseRecords;

        PendingResponse(
                RequestContext client,
                ShareSession session,
                int epoch,
                Set<PartitionId> unreported,
                Consumer<ShareFetchResponse> callback) {
            this.client = client;
            this.session = session;
            this.epoch = epoch;
            this.unreported = unreported;
            this.callback = callback;
        }

        void start(ShareFetchRequest request, List<PartitionId> read, TopicAccess access) {
            int bytesMax = Math.min(request.maxBytes(), limits.responseBytesMax());
            // Do not open share-partitions if the connection has already closed. Its session has
            // ended, so nothing would ever close them.
            boolean isDisconnected = !client.connection().isOpen();
            if (isDisconnected || read.isEmpty() || bytesMax <= 0 || request.maxRecords() == 0) {
                onRead(List.of());
                return;
            }
            String groupId = session.groupId();
            var requested =
                    new ShareFetchInProgress.Limits(
                            groupId,
                            session.memberId(),
                            new AcquireLimits(
                                    request.maxRecords(),
                                    request.batchSize(),
                                    request.shareAcquireMode() == RECORD_LIMIT),
                            bytesMax,
                            Math.min(request.minBytes(), bytesMax),
                            Math.clamp(request.maxWaitMs(), 0, limits.waitMsMax()),
                            client.fetchAdmission());
            List<SharePartitionRead> reads =
                    read.stream()
                            .map(each -> toRead(groupId, each, unreported.contains(each), access))
                            .toList();
            var fetch =
                    new ShareFetchInProgress(
                            requested,
                            reads,
                            coldReads,
                            waiting,
                            meters,
                            client.loop(),
                            done -> {
                                new ShareTraffic(lookup, access).fetched(done);
                                onRead(done);
                            });
            fetch.start();
            if (found == null) {
                Runnable end = fetch::cancel;
                cancelFetch = end;
                client.connection().whenClosed(end);
            }
        }

        /// May be called from any thread.
        void acknowledged(List<Result> results) {
            TaskQueue loop = client.loop();
            if (loop.isOwner()) {
                onAcknowledged(results);
            } else if (!loop.tryExecute(() -> onAcknowledged(results))) {
                // The event loop has shut down, and the connection with it.
                releaseRecords();
            }
        }

        private void releaseRecords() {
            Map<PartitionId, PartitionData> unsent = found;
            if (unsent == null) {
                return;
            }
            found = new LinkedHashMap<>();
            for (PartitionData each : unsent.values()) {
                if (each.records() instanceof ReleasableRecords records) {
                    records.release();
                }
            }
        }

        private void onAcknowledged(List<Result> results) {
            acknowledged = results;
            if (found != null) {
                client.connection().removeCloseListener(releaseOnClose);
            }
            maybeRespond();
        }

        private void onRead(List<SharePartitionRead> reads) {
            var partitions = new LinkedHashMap<PartitionId, PartitionData>();
            for (SharePartitionRead each : reads) {
                PartitionData data = each.toResponse(unreported.contains(each.shared()));
                if (data != null) {
                    partitions.put(each.shared(), data);
                }
            }
            sessions.onReported(session, partitions);
            found = partitions;
            if (cancelFetch != null) {
                client.connection().removeCloseListener(cancelFetch);
            }
            if (acknowledged == null) {
                // The acknowledgements may never complete if the broker shuts down.
                client.connection().whenClosed(releaseOnClose);
            }
            if (lookup.isAnyInDoubt() && isStarvedByDoubt(reads)) {
                client.connection().disconnect(LeaderDoubt.REASON);
            }
            maybeRespond();
        }

        private void maybeRespond() {
            if (found == null || acknowledged == null) {
                return;
            }
            ShareFetchResponse response =
                    ShareResponses.of(found, acknowledged)
                            .acquisitionLockTimeoutMs(config(session.groupId()).recordLockMs());
            if (epoch == ShareSessions.FINAL_EPOCH) {
                close(session);
            }
            callback.accept(response);
        }
    }

    /// Whether a fetch has acquired nothing, and includes a partition that is in doubt.
    private static boolean isStarvedByDoubt(List<SharePartitionRead> reads) {
        return reads.stream().allMatch(each -> each.acquiredCount() == 0)
                && reads.stream()
                        .anyMatch(each ->
                                each.partition() instanceof Partition partition
                                        && partition.isInDoubt());
    }

    /// @param isNew whether the session has not read the partition before
    private SharePartitionRead toRead(
            String groupId, PartitionId requested, boolean isNew, TopicAccess access) {
        ErrorCode error = access.errorFor(requested);
        SharePartition source = null;
        if (error == ErrorCode.NONE) {
            switch (lookup.find(requested.topicId(), "", requested.partition(), true)) {
                case PartitionLookup.Found(Partition partition) -> {
                    source = partitions.open(groupId, partition);
                    error = source == null ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.NONE;
                }
                case PartitionLookup.NotHosted(ErrorCode reason) -> error = reason;
            }
        }
        if (source != null) {
            source.verify(isNew);
        }
        return new SharePartitionRead(requested, source, error);
    }

    private ShareFetchConfig config(String groupId) {
        return context.configs().apply(groupId);
    }

    /// Starts handling a ShareAcknowledge request.
    ///
    /// @param callback receives the response on any thread, with a top-level error if the whole
    ///   request is rejected
    public void acknowledge(
            RequestContext client,
            ShareAcknowledgeRequest request,
            String groupId,
            String memberId,
            FetchAuthorization rights,
            Consumer<ShareAcknowledgeResponse> callback) {
        int epoch = request.shareSessionEpoch();
        ShareSessions.Outcome outcome =
                epoch == ShareSessions.INITIAL_EPOCH
                        ? new ShareSessions.Rejected(ErrorCode.INVALID_SHARE_SESSION_EPOCH)
                        : sessions.use(
                                groupId,
                                memberId,
                                client.connection(),
                                epoch,
                                List.of(),
                                List.of());
        ShareSession session;
        switch (outcome) {
            case ShareSessions.Rejected(ErrorCode error) -> {
                callback.accept(new ShareAcknowledgeResponse().errorCode(error.code()));
                return;
            }
            case ShareSessions.Current current -> session = current.session();
        }
        var acknowledgements = Acknowledgements.of(request);
        TopicAccess.authorize(
                rights,
                acknowledgements.partitions(),
                client.loop(),
                access ->
                        acknowledgements.dispatch(
                                client.apiVersion(),
                                request.isRenewAck(),
                                target(groupId, memberId, access),
                                results -> {
                                    new ShareTraffic(lookup, access).acknowledged(results);
                                    if (epoch == ShareSessions.FINAL_EPOCH) {
                                        close(session);
                                    }
                                    callback.accept(
                                            ShareResponses.of(results)
                                                    .acquisitionLockTimeoutMs(
                                                            config(groupId).recordLockMs()));
                                }));
    }

    private Acknowledgements.Target target(String groupId, String memberId, TopicAccess access) {
        return (requested, batches, callback) -> {
            ErrorCode errorCode = access.errorFor(requested);
            SharePartition partition = null;
            if (errorCode == ErrorCode.NONE) {
                partition = partitions.find(groupId, requested.topicId(), requested.partition());
                errorCode = partition == null ? missingPartitionError(requested) : ErrorCode.NONE;
            }
            if (partition == null) {
                callback.onResult(errorCode, null);
            } else if (batches.isEmpty()) {
                callback.onResult(ErrorCode.NONE, null);
            } else {
                partition.acknowledge(
                        memberId,
                        batches,
                        (error, reason) -> {
                            if (error == ErrorCode.NONE) {
                                meters.onAcknowledged(batches);
                            }
                            callback.onResult(error, reason);
                        });
            }
        };
    }

    /// Returns the error for a partition that has no share-partition on this broker.
    private ErrorCode missingPartitionError(PartitionId requested) {
        return lookup.find(requested.topicId(), "", requested.partition(), true)
                        instanceof PartitionLookup.NotHosted(ErrorCode error)
                ? error
                : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    }

    /// @return null if the session limit is reached
    private @Nullable ShareSession open(
            ConnectionState connection,
            String groupId,
            String memberId,
            List<PartitionId> partitions) {
        ShareSession session = sessions.open(groupId, memberId, connection, partitions);
        if (session != null && sessions.watch(connection)) {
            connection.whenClosed(() -> sessions.close(connection).forEach(this::onClosed));
        }
        return session;
    }

    private void close(ShareSession session) {
        if (sessions.close(session)) {
            onClosed(session);
        }
    }

    /// Releases the member's acquired records to the other members.
    private void onClosed(ShareSession ended) {
        String groupId = ended.groupId();
        for (PartitionId each : ended.partitions()) {
            SharePartition partition = partitions.find(groupId, each.topicId(), each.partition());
            if (partition != null) {
                partition.release(ended.memberId(), (_, _) -> {});
            }
        }
        if (!sessions.hasMembers(groupId)) {
            partitions.closeWhenIdle(groupId);
        }
    }
}
