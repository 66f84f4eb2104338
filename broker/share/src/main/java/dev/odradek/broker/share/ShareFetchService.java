package dev.odradek.broker.share;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.config.ShareFetchConfig;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.FetchRights;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.fetch.FetchService;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.partition.WaitingRequests;
import dev.odradek.broker.share.Acknowledgements.Result;
import dev.odradek.broker.share.ShareSession.Shared;
import dev.odradek.wire.ErrorCode;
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
/// Threads: a request runs on the event loop that received it.
public final class ShareFetchService {
    private static final byte RECORD_LIMIT = 1;

    private final PartitionLookup lookup;
    private final ShareContext context;
    private final ColdReads coldReads;
    private final FetchService.Limits limits;
    private final ShareFetchMeters meters;
    private final ShareSessions sessions;
    private final SharePartitions partitions;
    private final WaitingRequests waiting = new WaitingRequests();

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
    public WaitingRequests waiting() {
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
    /// @param answer receives the response on the connection's event loop, with a top-level error
    ///   if the whole request is rejected
    public void fetch(
            RequestContext client,
            ShareFetchRequest request,
            String groupId,
            String memberId,
            FetchRights rights,
            Consumer<ShareFetchResponse> answer) {
        var acknowledgements = Acknowledgements.of(request);
        int epoch = request.shareSessionEpoch();
        if ((request.isRenewAck() && wantsRecords(request))
                || (epoch == ShareSessions.FIRST && !acknowledgements.isEmpty())) {
            answer.accept(failed(ErrorCode.INVALID_REQUEST));
            return;
        }
        List<Shared> named = named(request);
        ShareSessions.Current session;
        if (epoch == ShareSessions.FIRST) {
            if (!open(client.connection(), groupId, memberId, named)) {
                // Delay the error, or the client would retry immediately.
                client.loop()
                        .schedule(
                                Math.clamp(request.maxWaitMs(), 0, limits.waitMsMax()),
                                () -> answer.accept(failed(ErrorCode.SHARE_SESSION_LIMIT_REACHED)));
                return;
            }
            session = new ShareSessions.Current(named, new HashSet<>(named));
        } else {
            switch (sessions.use(groupId, memberId, epoch, named, forgotten(request))) {
                case ShareSessions.Refused(ErrorCode error) -> {
                    answer.accept(failed(error));
                    return;
                }
                case ShareSessions.Current current -> session = current;
            }
        }
        List<Shared> read = session.partitions();
        var fetch =
                new ShareFetchAnswer(
                        client, groupId, memberId, epoch, session.unreported(), answer);
        Set<Shared> asked = new LinkedHashSet<>(read);
        asked.addAll(acknowledgements.partitions());
        TopicAccess.find(
                rights,
                List.copyOf(asked),
                client.loop(),
                access -> {
                    acknowledgements.give(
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

    /// A fetch that renews locks must not wait for records: the locks might expire meanwhile
    /// (KIP-1222).
    private static boolean wantsRecords(ShareFetchRequest request) {
        return request.maxBytes() != 0
                || request.minBytes() != 0
                || request.maxRecords() != 0
                || request.maxWaitMs() != 0;
    }

    private static List<Shared> named(ShareFetchRequest request) {
        var named = new ArrayList<Shared>();
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                named.add(new Shared(topic.topicId(), partition.partitionIndex()));
            }
        }
        return named;
    }

    private static List<Shared> forgotten(ShareFetchRequest request) {
        var forgotten = new ArrayList<Shared>();
        for (var topic : request.forgottenTopicsData()) {
            topic.partitions().forEach(each -> forgotten.add(new Shared(topic.topicId(), each)));
        }
        return forgotten;
    }

    private static ShareFetchResponse failed(ErrorCode error) {
        return new ShareFetchResponse().errorCode(error.code());
    }

    /// Assembles the response to one fetch from the read and acknowledgement results.
    private final class ShareFetchAnswer {
        private final RequestContext client;
        private final String groupId;
        private final String memberId;
        private final int epoch;
        private final Set<Shared> unreported;
        private final Consumer<ShareFetchResponse> answer;
        private @Nullable List<Result> acknowledged;
        private @Nullable Map<Shared, PartitionData> found;
        private @Nullable Runnable giveUp;

        ShareFetchAnswer(
                RequestContext client,
                String groupId,
                String memberId,
                int epoch,
                Set<Shared> unreported,
                Consumer<ShareFetchResponse> answer) {
            this.client = client;
            this.groupId = groupId;
            this.memberId = memberId;
            this.epoch = epoch;
            this.unreported = unreported;
            this.answer = answer;
        }

        void start(ShareFetchRequest request, List<Shared> read, TopicAccess access) {
            int bytesMax = Math.min(request.maxBytes(), limits.responseBytesMax());
            // After the connection has closed, no session would ever close the share-partitions
            // opened here.
            boolean isGone = !client.connection().isOpen();
            if (isGone || read.isEmpty() || bytesMax <= 0 || request.maxRecords() <= 0) {
                onRead(List.of());
                return;
            }
            var wanted =
                    new ShareFetchInProgress.Limits(
                            groupId,
                            memberId,
                            new Wanted(
                                    request.maxRecords(),
                                    request.batchSize(),
                                    request.shareAcquireMode() == RECORD_LIMIT),
                            bytesMax,
                            Math.min(request.minBytes(), bytesMax),
                            Math.clamp(request.maxWaitMs(), 0, limits.waitMsMax()));
            List<SharedRead> reads =
                    read.stream()
                            .map(each -> toRead(groupId, each, unreported.contains(each), access))
                            .toList();
            var fetch =
                    new ShareFetchInProgress(
                            wanted,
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
                Runnable end = fetch::giveUp;
                giveUp = end;
                client.connection().whenClosed(end);
            }
        }

        /// May be called from any thread.
        void acknowledged(List<Result> results) {
            TaskQueue loop = client.loop();
            if (loop.isOwner()) {
                onAcknowledged(results);
            } else {
                loop.execute(() -> onAcknowledged(results));
            }
        }

        private void onAcknowledged(List<Result> results) {
            acknowledged = results;
            maybeAnswer();
        }

        private void onRead(List<SharedRead> reads) {
            var partitions = new LinkedHashMap<Shared, PartitionData>();
            boolean hasError = false;
            for (SharedRead each : reads) {
                PartitionData data = each.answer(unreported.contains(each.shared()));
                if (data != null) {
                    partitions.put(each.shared(), data);
                    hasError |= each.error() != ErrorCode.NONE;
                }
            }
            if (hasError || !unreported.isEmpty()) {
                sessions.onReported(groupId, memberId, partitions);
            }
            found = partitions;
            if (giveUp != null) {
                client.connection().forget(giveUp);
            }
            maybeAnswer();
        }

        private void maybeAnswer() {
            if (found == null || acknowledged == null) {
                return;
            }
            ShareFetchResponse response =
                    ShareAnswers.of(found, acknowledged)
                            .acquisitionLockTimeoutMs(config(groupId).recordLockMs());
            if (epoch == ShareSessions.LAST) {
                close(groupId, memberId);
            }
            answer.accept(response);
        }
    }

    /// @param isNew whether the session has not read the partition before
    private SharedRead toRead(String groupId, Shared wanted, boolean isNew, TopicAccess access) {
        ErrorCode error = access.refusal(wanted);
        SharePartition source = null;
        if (error == ErrorCode.NONE) {
            switch (lookup.find(wanted.topicId(), "", wanted.partition(), true)) {
                case PartitionLookup.Found(Partition partition) -> {
                    source = partitions.open(groupId, partition);
                    error = source == null ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.NONE;
                }
                case PartitionLookup.NotHere(ErrorCode reason) -> error = reason;
            }
        }
        if (source != null) {
            source.verify(isNew);
        }
        return new SharedRead(wanted, source, error);
    }

    private ShareFetchConfig config(String groupId) {
        return context.configs().apply(groupId);
    }

    /// Starts handling a ShareAcknowledge request.
    ///
    /// @param answer receives the response on any thread, with a top-level error if the whole
    ///   request is rejected
    public void acknowledge(
            RequestContext client,
            ShareAcknowledgeRequest request,
            String groupId,
            String memberId,
            FetchRights rights,
            Consumer<ShareAcknowledgeResponse> answer) {
        int epoch = request.shareSessionEpoch();
        ErrorCode refused = ErrorCode.INVALID_SHARE_SESSION_EPOCH;
        if (epoch != ShareSessions.FIRST) {
            refused =
                    sessions.use(groupId, memberId, epoch, List.of(), List.of())
                                    instanceof ShareSessions.Refused(ErrorCode error)
                            ? error
                            : ErrorCode.NONE;
        }
        if (refused != ErrorCode.NONE) {
            answer.accept(new ShareAcknowledgeResponse().errorCode(refused.code()));
            return;
        }
        var acknowledgements = Acknowledgements.of(request);
        TopicAccess.find(
                rights,
                acknowledgements.partitions(),
                client.loop(),
                access ->
                        acknowledgements.give(
                                client.apiVersion(),
                                request.isRenewAck(),
                                target(groupId, memberId, access),
                                results -> {
                                    new ShareTraffic(lookup, access).acknowledged(results);
                                    if (epoch == ShareSessions.LAST) {
                                        close(groupId, memberId);
                                    }
                                    answer.accept(
                                            ShareAnswers.of(results)
                                                    .acquisitionLockTimeoutMs(
                                                            config(groupId).recordLockMs()));
                                }));
    }

    private Acknowledgements.Target target(String groupId, String memberId, TopicAccess access) {
        return (wanted, batches, answer) -> {
            ErrorCode refused = access.refusal(wanted);
            SharePartition partition = null;
            if (refused == ErrorCode.NONE) {
                partition = partitions.find(groupId, wanted.topicId(), wanted.partition());
                refused = partition == null ? missing(wanted) : ErrorCode.NONE;
            }
            if (partition == null) {
                answer.onResult(refused, null);
            } else if (batches.isEmpty()) {
                answer.onResult(ErrorCode.NONE, null);
            } else {
                partition.acknowledge(
                        memberId,
                        batches,
                        (error, reason) -> {
                            if (error == ErrorCode.NONE) {
                                meters.onAcknowledged(batches);
                            }
                            answer.onResult(error, reason);
                        });
            }
        };
    }

    /// Returns the error for a partition that has no share-partition on this broker.
    private ErrorCode missing(Shared wanted) {
        return lookup.find(wanted.topicId(), "", wanted.partition(), true)
                        instanceof PartitionLookup.NotHere(ErrorCode error)
                ? error
                : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    }

    /// @return false if the session limit is reached
    private boolean open(
            ConnectionState connection, String groupId, String memberId, List<Shared> partitions) {
        if (sessions.open(groupId, memberId, connection, partitions) == null) {
            return false;
        }
        if (sessions.watch(connection)) {
            connection.whenClosed(() -> sessions.close(connection).forEach(this::onClosed));
        }
        return true;
    }

    private void close(String groupId, String memberId) {
        ShareSession ended = sessions.close(groupId, memberId);
        if (ended != null) {
            onClosed(ended);
        }
    }

    /// Releases the member's acquired records to the other members.
    private void onClosed(ShareSession ended) {
        String groupId = ended.groupId();
        for (Shared each : ended.partitions(0)) {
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
