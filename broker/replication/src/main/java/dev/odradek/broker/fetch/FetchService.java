package dev.odradek.broker.fetch;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.FetchAdmission;
import dev.odradek.broker.dispatch.FetchAuthorization;
import dev.odradek.broker.dispatch.FetchKey;
import dev.odradek.broker.fetch.PipelineTags.Grant;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.partition.ReplicationThrottle;
import dev.odradek.log.ReadBound;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.ReplicaIds;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Serves fetches: finds the session, reads the partitions, and parks the fetch if there is too
/// little data.
///
/// A fetch runs on the event loop that received it. Reads of data that is not in memory run on the
/// worker threads of [ColdReads].
public final class FetchService {
    private static final byte READ_COMMITTED = 1;

    private static final int FIRST_VERSION_WITH_RACK = 11;
    private static final int FIRST_VERSION_BY_ID = 13;

    private final PartitionLookup lookup;
    private final PartitionReader reader;
    private final FetchSessions sessions;
    private final ColdReads coldReads;
    private final Clock clock;
    private final Limits limits;
    private final FetchMeters meters;

    /// The node's limits on fetches.
    ///
    /// @param responseBytesMax the size limit of one response (`fetch.max.bytes`)
    /// @param waitMsMax longer wait times are capped at this value
    /// @param allowsPipelines whether a follower may have several responses in flight
    public record Limits(int responseBytesMax, long waitMsMax, boolean allowsPipelines) {}

    /// @param selector chooses the preferred read replica for consumers that specify a rack
    /// @param throttle limits the data sent to followers
    public FetchService(
            PartitionLookup lookup,
            ReplicaSelector selector,
            ReplicationThrottle throttle,
            FetchSessions sessions,
            ColdReads coldReads,
            Clock clock,
            Limits limits) {
        this.lookup = lookup;
        this.reader = new PartitionReader(lookup, selector, throttle);
        this.sessions = sessions;
        this.coldReads = coldReads;
        this.clock = clock;
        this.limits = limits;
        this.meters = new FetchMeters(clock);
        sessions.onEviction(() -> meters.evictedSessions().mark(1));
    }

    public FetchMeters meters() {
        return meters;
    }

    public FetchSessions sessions() {
        return sessions;
    }

    /// Starts serving a fetch.
    ///
    /// @param authorization authorizes the partitions for the fetcher
    /// @param selection replaces the built-in selector if the fetcher is a consumer
    /// @param loop the connection's event loop, on which this method is called
    /// @param onResponse receives the response on that loop; it has a top-level error if the whole
    ///   request is rejected
    /// @return a task, to be run on that loop, that ends the wait with an empty response; null if
    ///   the fetch has already completed
    public @Nullable Runnable fetch(
            FetchRequest request,
            short version,
            FetchAuthorization authorization,
            FetchAdmission admission,
            @Nullable ReplicaSelection selection,
            TaskQueue loop,
            Consumer<FetchResponse> onResponse) {
        int replicaId = replicaId(request, version);
        if (replicaId < ReplicaIds.DEBUGGING_CONSUMER || request.maxBytes() < 0) {
            onResponse.accept(new FetchResponse().errorCode(ErrorCode.INVALID_REQUEST.code()));
            return null;
        }
        boolean byTopicId = version >= FIRST_VERSION_BY_ID;
        var fetcher =
                new Fetcher(
                        replicaId,
                        version >= 15 ? request.replicaState().replicaEpoch() : -1,
                        replicaId == ReplicaIds.DEBUGGING_CONSUMER
                                || (replicaId == ReplicaIds.CONSUMER
                                        && version >= FIRST_VERSION_WITH_RACK),
                        request.rackId(),
                        DamageTag.isRequested(request));
        FetchContext context =
                FetchContext.open(
                        sessions,
                        request,
                        fetcher.isFollower() ? newPipeline(request) : null,
                        byTopicId,
                        fetcher.isFollower(),
                        authorization.changeCount(),
                        clock.monotonicMs());
        int bytesMax = Math.min(request.maxBytes(), limits.responseBytesMax());
        var params =
                new FetchParams(
                        fetcher,
                        bound(request, fetcher),
                        bytesMax,
                        context.capacityBytes(Math.min(request.minBytes(), bytesMax)),
                        Math.clamp(request.maxWaitMs(), 0, limits.waitMsMax()),
                        byTopicId,
                        context.pipeline() != null,
                        authorization,
                        admission,
                        selection);
        var fetch =
                new FetchInProgress(context, params, reader, coldReads, meters, loop, onResponse);
        return fetch.start() ? null : fetch::cancel;
    }

    /// Whether a consumer's response is empty, and its fetch includes a partition that [is in
    /// doubt][Partition#isInDoubt]. Fetching here again would then return nothing either.
    public boolean isStarvedByDoubt(FetchRequest request, short version, FetchResponse response) {
        if (!lookup.isAnyInDoubt() || !isEmpty(response)) {
            return false;
        }
        FetchSession session = sessions.get(response.sessionId());
        for (FetchKey key :
                session == null ? FetchContext.requested(request).keySet() : session.keys()) {
            if (lookup.find(
                                    key.topicId(),
                                    key.topic(),
                                    key.partition(),
                                    version >= FIRST_VERSION_BY_ID)
                            instanceof PartitionLookup.Found(Partition partition)
                    && partition.isInDoubt()) {
                return true;
            }
        }
        return false;
    }

    /// Whether the response has neither records nor a result on which the consumer must act.
    private static boolean isEmpty(FetchResponse response) {
        return response.errorCode() == ErrorCode.NONE.code()
                && response.responses().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .allMatch(data ->
                                data.errorCode() == ErrorCode.NONE.code()
                                        && data.preferredReadReplica() < 0
                                        && data.divergingEpoch().epoch() < 0
                                        && (data.records() == null
                                                || data.records().sizeBytes() == 0));
    }

    /// Closes the session of a response that is not delivered. Its client may never learn the ID.
    public void closeSession(FetchResponse undelivered) {
        sessions.remove(undelivered.sessionId());
    }

    /// Returns null unless the request opens a session that is to be pipelined.
    private @Nullable FetchPipeline newPipeline(FetchRequest request) {
        return limits.allowsPipelines()
                        && request.sessionEpoch() == FetchSession.INITIAL_EPOCH
                        && Grant.find(request) instanceof Grant grant
                ? new FetchPipeline(clock, grant)
                : null;
    }

    /// Returns the broker ID of the follower that sent the request, or a negative number for other
    /// fetchers.
    public static int replicaId(FetchRequest request, short version) {
        return version >= 15 ? request.replicaState().replicaId() : request.replicaId();
    }

    private static ReadBound bound(FetchRequest request, Fetcher fetcher) {
        if (fetcher.isFollower()) {
            return ReadBound.LOG_END;
        }
        return request.isolationLevel() == READ_COMMITTED
                ? ReadBound.LAST_STABLE
                : ReadBound.HIGH_WATERMARK;
    }
}
