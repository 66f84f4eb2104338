package dev.odradek.broker.fetch;

import dev.odradek.broker.dispatch.FetchKey;
import dev.odradek.broker.fetch.PipelineTags.Grant;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionListener;
import dev.odradek.broker.partition.RemoteRead;
import dev.odradek.log.ReadBound;
import dev.odradek.log.ReleasableRecords;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.RecordBytes;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.FetchableTopicResponse;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A fetch request in the context of its session: which partitions to read, and which results to
/// return. Source: KIP-227.
///
/// | request | kind |
/// | --- | --- |
/// | any ID, epoch -1 | sessionless; closes the session with that ID, if any |
/// | epoch 0 | full; the response creates a new session if there is room |
/// | ID > 0, epoch > 0 | incremental; only changes are returned |
/// | unknown ID or wrong epoch | rejected with a top-level error |
sealed interface FetchContext {
    /// Returns the context of a request.
    ///
    /// @param permissionChanges the current
    ///   [dev.odradek.broker.dispatch.FetchAuthorization#changeCount]
    /// @param offered the pipeline of a new session, or null
    static FetchContext open(
            FetchSessions sessions,
            FetchRequest request,
            @Nullable FetchPipeline offered,
            boolean byTopicId,
            boolean follower,
            long permissionChanges,
            long nowMs) {
        int id = request.sessionId();
        int epoch = request.sessionEpoch();
        if (epoch == FetchSession.FINAL_EPOCH || epoch == FetchSession.INITIAL_EPOCH) {
            if (id != 0) {
                sessions.remove(id);
            }
            List<SessionPartition> partitions =
                    requested(request).entrySet().stream()
                            .map(entry -> new SessionPartition(entry.getKey(), entry.getValue()))
                            .toList();
            return epoch == FetchSession.FINAL_EPOCH
                    ? new Sessionless(partitions)
                    : new Full(sessions, partitions, offered, follower, byTopicId, nowMs);
        }
        FetchSession session = sessions.get(id);
        if (session == null) {
            return new Rejected(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
        }
        Map<FetchKey, FetchPosition> requested = requested(request);
        ErrorCode error =
                session.applyRequest(epoch, byTopicId, requested, forgotten(request), nowMs);
        if (error != ErrorCode.NONE) {
            return new Rejected(error);
        }
        if (!sessions.makeRoomFor(session, nowMs)) {
            return new Rejected(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
        }
        session.refreshIfFetcherChanged(request.replicaState().replicaEpoch(), permissionChanges);
        if (session.size() == 0) {
            sessions.remove(id);
            return new Sessionless(List.of());
        }
        if (session.pipeline() instanceof FetchPipeline pipeline
                && Grant.find(request) instanceof Grant grant) {
            pipeline.onGrant(grant);
        }
        return new Incremental(session, FetchSession.nextEpoch(epoch), requested.keySet());
    }

    /// Returns the partitions to read now, in the order in which they fill the response. A session
    /// omits partitions known to be unchanged, so the result may differ between calls.
    List<SessionPartition> partitions(ReadBound bound);

    /// Makes the next call of [#partitions] include the changed partitions whose notification is
    /// still pending. That costs a few memory reads for each partition.
    default void checkAllPartitions() {}

    /// The number of partitions in the fetch, including those that [#partitions] omits.
    int size();

    /// Returns the sum of the partitions' size limits, or `bytesMax` if that is less.
    int capacityBytes(int bytesMax);

    /// The queue in which the request takes its turn, or null if the session is not pipelined.
    default @Nullable FetchPipeline pipeline() {
        return null;
    }

    /// The partitions whose positions in this request no earlier request is about to read.
    default List<SessionPartition> unreadPositions() {
        return List.of();
    }

    /// Whether a later request of the session has superseded this one.
    default boolean isSuperseded() {
        return false;
    }

    /// A counter that increases with each event on a watched partition. Always 0 if the context
    /// watches no partitions.
    default long changes() {
        return 0;
    }

    /// Notifies `fetch` of events on the partitions until [#unwatch] is called.
    ///
    /// @param reads the results of reading [#partitions]
    /// @return false if the fetch must watch the partitions itself
    default boolean watch(PartitionListener fetch, List<PartitionRead> reads, ReadBound bound) {
        return false;
    }

    /// Stops the notifications started by [#watch].
    default void unwatch(PartitionListener fetch) {}

    /// Counts the fetch in the request metrics of its topics. Does nothing for an incremental
    /// fetch, which its session counts.
    default void countFetch() {}

    /// Returns the context in which to respond. A follower's session can be pipelined and evicts
    /// those of consumers, so a client that merely sends a replica ID gets none.
    ///
    /// @param mayReplicate called only if the response would create a follower's session
    default FetchContext restrictedBy(BooleanSupplier mayReplicate) {
        return this;
    }

    /// Builds the response.
    ///
    /// @param reads one for each of [#partitions], in that order
    FetchResponse buildResponse(List<PartitionRead> reads, ReadBound bound);

    /// The result of reading one partition.
    ///
    /// @param source the partition that was read, or null if this broker does not host it
    /// @param availableBytes the size of the records that the fetcher may read, whether or not they
    ///   fit; see [LogSlice#availableBytes]
    /// @param logEndOffset the log end offset that the read has seen, or [Long#MAX_VALUE] if it has
    ///   not looked for records
    /// @param remote set if the records are not available from remote storage yet
    /// @param paceMs for a paced replica, the time after which to read again, or 0 if it got
    ///   records
    record PartitionRead(
            SessionPartition partition,
            PartitionData data,
            @Nullable Partition source,
            int availableBytes,
            long logEndOffset,
            RemoteRead.@Nullable Waiting remote,
            int paceMs) {
        static final int NOT_PACED = -1;

        /// Creates a result that has not looked for records.
        PartitionRead(SessionPartition partition, PartitionData data, @Nullable Partition source) {
            this(partition, data, source, 0, Long.MAX_VALUE, null, NOT_PACED);
        }

        PartitionRead awaiting(RemoteRead.Waiting download) {
            return new PartitionRead(
                    partition, data, source, availableBytes, logEndOffset, download, paceMs);
        }

        PartitionRead paced(int waitMs) {
            return new PartitionRead(
                    partition, data, source, availableBytes, logEndOffset, remote, waitMs);
        }

        boolean hasRecords() {
            return sizeBytes() > 0;
        }

        /// The size of the records in bytes; 0 if there are none.
        int sizeBytes() {
            RecordBytes records = data.records();
            return records == null ? 0 : records.sizeBytes();
        }

        /// Whether the partition is unknown to this broker or hidden from the client by
        /// authorization.
        boolean isUnknown() {
            return data.errorCode() == ErrorCode.TOPIC_AUTHORIZATION_FAILED.code()
                    || data.errorCode() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code()
                    || data.errorCode() == ErrorCode.UNKNOWN_TOPIC_ID.code();
        }

        /// Releases the file or memory that holds the records. The result must not be used
        /// afterward.
        void release() {
            if (data.records() instanceof ReleasableRecords records) {
                records.release();
            }
        }
    }

    /// A request whose session is unknown or does not match it.
    record Rejected(ErrorCode error) implements FetchContext {
        @Override
        public List<SessionPartition> partitions(ReadBound bound) {
            return List.of();
        }

        @Override
        public int size() {
            return 0;
        }

        @Override
        public int capacityBytes(int bytesMax) {
            return 0;
        }

        @Override
        public FetchResponse buildResponse(List<PartitionRead> reads, ReadBound bound) {
            return new FetchResponse().errorCode(error.code());
        }
    }

    /// A request that lists all of its partitions.
    sealed interface Listed extends FetchContext {
        List<SessionPartition> all();

        @Override
        default List<SessionPartition> partitions(ReadBound bound) {
            return all();
        }

        @Override
        default int size() {
            return all().size();
        }

        @Override
        default int capacityBytes(int bytesMax) {
            return SessionPartition.capacityBytes(all(), bytesMax);
        }

        @Override
        default void countFetch() {
            SessionPartition.count(all(), _ -> 1);
        }
    }

    /// A request without a session.
    record Sessionless(List<SessionPartition> all) implements Listed {
        @Override
        public FetchResponse buildResponse(List<PartitionRead> reads, ReadBound bound) {
            return new FetchResponse().responses(grouped(reads));
        }
    }

    /// The first request of a session. A consumer gets no session unless it may read one of the
    /// partitions.
    record Full(
            FetchSessions sessions,
            List<SessionPartition> all,
            @Nullable FetchPipeline pipeline,
            boolean follower,
            boolean byTopicId,
            long nowMs)
            implements Listed {
        @Override
        public FetchContext restrictedBy(BooleanSupplier mayReplicate) {
            return !follower || mayReplicate.getAsBoolean() ? this : new Sessionless(all);
        }

        @Override
        public FetchResponse buildResponse(List<PartitionRead> reads, ReadBound bound) {
            var response = new FetchResponse().responses(grouped(reads));
            long unknown = follower ? 0 : reads.stream().filter(PartitionRead::isUnknown).count();
            if (!follower && unknown == all.size()) {
                return response;
            }
            FetchSession session =
                    sessions.create(follower, byTopicId, unknown > 0 ? 0 : all.size(), nowMs);
            if (session != null) {
                session.begin(all, pipeline);
                session.countUnknown(reads);
                reads.forEach(read -> read.partition().markSent(read.data()));
                response.sessionId(sessions.makeRoomFor(session, nowMs) ? session.id() : 0);
            }
            return response;
        }
    }

    /// A subsequent request of a session.
    ///
    /// @param epoch the session's epoch until a later request arrives
    /// @param updated the partitions that the request lists
    record Incremental(FetchSession session, int epoch, Set<FetchKey> updated)
            implements FetchContext {
        @Override
        public List<SessionPartition> partitions(ReadBound bound) {
            return session.toRead(bound);
        }

        @Override
        public void checkAllPartitions() {
            session.checkAllPartitions();
        }

        @Override
        public int size() {
            return session.size();
        }

        @Override
        public int capacityBytes(int bytesMax) {
            return session.capacityBytes(bytesMax);
        }

        @Override
        public @Nullable FetchPipeline pipeline() {
            return session.pipeline();
        }

        @Override
        public List<SessionPartition> unreadPositions() {
            return session.findUnlessAwaited(updated);
        }

        @Override
        public boolean isSuperseded() {
            return session.isSuperseded(epoch);
        }

        @Override
        public long changes() {
            return session.changes();
        }

        @Override
        public boolean watch(PartitionListener fetch, List<PartitionRead> reads, ReadBound bound) {
            session.await(fetch, reads, bound);
            return true;
        }

        @Override
        public void unwatch(PartitionListener fetch) {
            session.stopWaiting(fetch);
        }

        @Override
        public FetchResponse buildResponse(List<PartitionRead> reads, ReadBound bound) {
            List<PartitionRead> changed = session.selectChanges(epoch, reads, bound);
            if (changed == null) {
                reads.forEach(PartitionRead::release);
                return new FetchResponse().errorCode(ErrorCode.INVALID_FETCH_SESSION_EPOCH.code());
            }
            return new FetchResponse().sessionId(session.id()).responses(grouped(changed));
        }
    }

    /// Returns the partitions that a request lists.
    static Map<FetchKey, FetchPosition> requested(FetchRequest request) {
        Map<FetchKey, FetchPosition> requested = new LinkedHashMap<>();
        for (FetchRequest.FetchTopic topic : request.topics()) {
            for (FetchRequest.FetchPartition partition : topic.partitions()) {
                requested.put(
                        new FetchKey(topic.topicId(), topic.topic(), partition.partition()),
                        FetchPosition.of(partition));
            }
        }
        return requested;
    }

    private static List<FetchKey> forgotten(FetchRequest request) {
        List<FetchKey> keys = new ArrayList<>();
        for (FetchRequest.ForgottenTopic topic : request.forgottenTopicsData()) {
            for (int partition : topic.partitions()) {
                keys.add(new FetchKey(topic.topicId(), topic.topic(), partition));
            }
        }
        return keys;
    }

    /// Groups only adjacent partitions of a topic, because the response must keep the order in
    /// which they were served.
    private static List<FetchableTopicResponse> grouped(List<PartitionRead> reads) {
        List<FetchableTopicResponse> topics = new ArrayList<>();
        FetchableTopicResponse last = null;
        for (PartitionRead read : reads) {
            FetchKey key = read.partition().key();
            if (last == null
                    || !last.topicId().equals(key.topicId())
                    || !last.topic().equals(key.topic())) {
                last = new FetchableTopicResponse().topic(key.topic()).topicId(key.topicId());
                topics.add(last);
            }
            last.partitions().add(read.data());
        }
        return topics;
    }
}
