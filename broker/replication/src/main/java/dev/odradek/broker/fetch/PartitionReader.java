package dev.odradek.broker.fetch;

import dev.odradek.base.disk.NotResidentException;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.broker.dispatch.FetchKey;
import dev.odradek.broker.fetch.FetchContext.PartitionRead;
import dev.odradek.broker.fetch.PipelineTags.SentRange;
import dev.odradek.broker.partition.FollowerFetch;
import dev.odradek.broker.partition.Leadership;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.partition.ReassignmentPace;
import dev.odradek.broker.partition.RemoteRead;
import dev.odradek.broker.partition.RemoteReader;
import dev.odradek.broker.partition.ReplicationThrottle;
import dev.odradek.broker.partition.Traffic;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.LogOffsets;
import dev.odradek.log.LogRead;
import dev.odradek.log.LogSlice;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.ReadBound;
import dev.odradek.log.ReleasableRecords;
import dev.odradek.log.epoch.EpochEndOffset;
import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.segment.DamagedRange;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads one partition for a fetch: looks it up, validates the fetcher's leader epoch, and takes a
/// slice of the log. Any failure that a client can cause is returned as an error code, not thrown.
final class PartitionReader {
    private static final Logger log = LoggerFactory.getLogger(PartitionReader.class);
    private static final BugLog bugs = new BugLog(log);
    private static final RateLimitedLog failures = RateLimitedLog.forFailures(log);

    static final Path NO_DIRECTORY = Path.of("");

    private final PartitionLookup lookup;
    private final ReplicaSelector selector;
    private final ReplicationThrottle throttle;

    PartitionReader(
            PartitionLookup lookup, ReplicaSelector selector, ReplicationThrottle throttle) {
        this.lookup = lookup;
        this.selector = selector;
        this.throttle = throttle;
    }

    /// Returns the log directory that a read of the partition would block on.
    Path directory(SessionPartition requested, boolean byTopicId) {
        FetchKey key = requested.key();
        return switch (lookup.find(key.topicId(), key.topic(), key.partition(), byTopicId)) {
            case PartitionLookup.Found(Partition partition) -> partition.log().io().path();
            case PartitionLookup.NotHosted _ -> NO_DIRECTORY;
        };
    }

    /// @param bytesMax the space left in the response; with `atLeastOneBatch`, a larger first batch
    ///   is still read
    /// @param isSkipped whether a partition's directory is too slow to wait for; if so, the read
    ///   returns records only if all of them are in memory
    PartitionRead read(
            SessionPartition requested,
            FetchParams params,
            int bytesMax,
            boolean atLeastOneBatch,
            Predicate<PartitionLog> isSkipped) {
        FetchKey key = requested.key();
        ErrorCode authorizationError =
                params.authorization().authorizationError(key, params.fetcher().isFollower());
        if (authorizationError != ErrorCode.NONE) {
            return failed(requested, refineUnknownTopicId(requested, authorizationError));
        }
        return switch (lookup.find(
                key.topicId(), key.topic(), key.partition(), params.byTopicId())) {
            case PartitionLookup.Found(Partition partition) -> {
                requested.onFound(partition);
                yield readWithinEpoch(
                        requested, partition, params, bytesMax, atLeastOneBatch, isSkipped);
            }
            case PartitionLookup.NotHosted(ErrorCode error) ->
                    failed(requested, refineUnknownTopicId(requested, error));
        };
    }

    /// Refines UNKNOWN_TOPIC_ID when the session knows the topic's name: the topic was deleted, and
    /// may have been recreated with another ID.
    private ErrorCode refineUnknownTopicId(SessionPartition requested, ErrorCode error) {
        String name = requested.name();
        if (error != ErrorCode.UNKNOWN_TOPIC_ID || name == null) {
            return error;
        }
        return switch (lookup.find(Uuid.ZERO, name, requested.key().partition(), false)) {
            case PartitionLookup.Found _ -> ErrorCode.INCONSISTENT_TOPIC_ID;
            case PartitionLookup.NotHosted(ErrorCode now) -> now;
        };
    }

    /// Reads without the partition's lock, and retries if the leader epoch changed in the meantime,
    /// so that truncated records are never returned (KAFKA-7395).
    private PartitionRead readWithinEpoch(
            SessionPartition requested,
            Partition partition,
            FetchParams params,
            int bytesMax,
            boolean atLeastOneBatch,
            Predicate<PartitionLog> isSkipped) {
        while (true) {
            int epoch = partition.leadership().epoch();
            PartitionRead read =
                    read(requested, partition, params, bytesMax, atLeastOneBatch, isSkipped);
            if (partition.leadership().epoch() == epoch) {
                return read;
            }
            read.release();
        }
    }

    private PartitionRead read(
            SessionPartition requested,
            Partition partition,
            FetchParams params,
            int bytesMax,
            boolean atLeastOneBatch,
            Predicate<PartitionLog> isSkipped) {
        FetchPosition position = requested.position();
        if (position.bytesMax() < 0) {
            return failed(requested, ErrorCode.INVALID_REQUEST);
        }
        Fetcher fetcher = params.fetcher();
        ErrorCode replicaError =
                partition.checkReplica(position.currentLeaderEpoch(), fetcher.anyReplica());
        if (replicaError != ErrorCode.NONE) {
            return failed(requested, replicaError);
        }
        try {
            if (position.lastFetchedEpoch() >= 0) {
                EpochEndOffset end = partition.log().endOffsetForEpoch(position.lastFetchedEpoch());
                if (end == null || position.fetchOffset() < partition.log().logStartOffset()) {
                    return failed(requested, ErrorCode.OFFSET_OUT_OF_RANGE);
                }
                if (end.epoch() < position.lastFetchedEpoch()
                        || end.endOffset() < position.fetchOffset()) {
                    return diverging(requested, partition, end);
                }
            }
            if (fetcher.isFollower()) {
                replicaError = partition.onFollowerFetch(followerFetch(params, position));
                if (replicaError != ErrorCode.NONE) {
                    return failed(requested, replicaError);
                }
                if (position.awaitsAcknowledgement()) {
                    return withheld(requested, partition.log().offsets());
                }
                ReassignmentPace.Replica paced =
                        throttle.pace().find(partition, fetcher.replicaId());
                if (paced != null && !mayDelayProducers(partition, fetcher.replicaId())) {
                    return readPaced(
                            paced,
                            requested,
                            partition,
                            params,
                            bytesMax,
                            atLeastOneBatch,
                            isSkipped);
                }
            } else {
                int preferred = preferredReplica(partition, params, position.fetchOffset());
                if (preferred == ReplicaSelection.PENDING) {
                    return withheld(requested, partition.log().offsets());
                }
                if (preferred != ReplicaSelector.NONE) {
                    return redirect(requested, partition, preferred);
                }
            }
            return readAt(
                    position.sendOffset(),
                    requested,
                    partition,
                    params,
                    bytesMax,
                    atLeastOneBatch,
                    isSkipped.test(partition.log()));
        } catch (LogFailureException e) {
            return onLogFailure(requested, partition, fetcher, e);
        } catch (NotResidentException e) {
            // The caller repeats the read on a thread that may block.
            throw e;
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            // Fail only this partition, so that the other reads of the fetch are still returned and
            // released.
            bugs.report("reading " + partition.topicPartition(), bug);
            partition.meters().markNow(Traffic.FAILED_FETCH_REQUESTS, 1);
            return failed(requested, ErrorCode.UNKNOWN_SERVER_ERROR);
        }
    }

    private static PartitionRead onLogFailure(
            SessionPartition requested,
            Partition partition,
            Fetcher fetcher,
            LogFailureException failure) {
        PartitionRead read = failed(requested, partition.logFailureError());
        if (partition.isClosed()) {
            // The replica was removed, or the failure of its directory is already logged.
            return read;
        }
        // Clients retry a damaged offset without end.
        failures.error(
                partition.topicPartition(),
                () ->
                        "Failed to read partition %s, returning KAFKA_STORAGE_ERROR: %s"
                                .formatted(partition.topicPartition(), failure.getMessage()));
        if (fetcher.wantsDamage() && failure.damagedRange() instanceof DamagedRange range) {
            long untilOffset = Math.min(range.untilOffset(), partition.log().logEndOffset());
            new DamageTag(range.fromOffset(), untilOffset).addTo(read.data());
        }
        return read;
    }

    /// Whether the high watermark waits for the follower, which depends on the log end. Having
    /// reached the high watermark proves nothing, because that can be old or stuck.
    private static boolean mayDelayProducers(Partition partition, int replicaId) {
        return partition.isAboutToJoin(replicaId)
                || (partition.leadership() instanceof Leadership.Leading leading
                        && leading.maximalIsr().contains(replicaId));
    }

    /// Reads a small part of the backlog of a replica that is being added, if its pace allows.
    private PartitionRead readPaced(
            ReassignmentPace.Replica paced,
            SessionPartition requested,
            Partition partition,
            FetchParams params,
            int bytesMax,
            boolean atLeastOneBatch,
            Predicate<PartitionLog> isSkipped) {
        paced.onLeaderAt(partition.log().sizeBytes(), 1);
        int waitMs = throttle.pace().waitMs();
        if (waitMs > 0) {
            return withheld(requested, partition.log().offsets()).paced(waitMs);
        }
        int room = Math.min(requested.position().bytesMax(), bytesMax);
        int limit = Math.min(room, throttle.pace().transferBytesMax());
        // A batch may exceed the limit of the pace, but not those of the fetcher.
        PartitionRead read =
                readAt(
                        requested.position().sendOffset(),
                        requested,
                        partition,
                        params,
                        limit,
                        atLeastOneBatch || limit < room,
                        isSkipped.test(partition.log()));
        if (!read.hasRecords()) {
            return read;
        }
        if (!atLeastOneBatch && read.sizeBytes() > room) {
            read.release();
            return withheld(requested, partition.log().offsets());
        }
        if (read.data().records() instanceof LogSlice slice && slice.sizeBytes() == limit) {
            read.data().records(wholeBatches(slice));
        }
        paced.onCopied(read.sizeBytes());
        return read.paced(0);
    }

    /// Drops an incomplete last batch. A pipeline continues after the last whole one. A paced
    /// follower would fetch it again, and that waste could exceed what it gains on the writes.
    private static LogSlice wholeBatches(LogSlice slice) {
        try {
            return slice.wholeBatches();
        } catch (IOException e) {
            // Sending the slice reports the failure, unless it was a concurrent truncation.
            log.debug("Failed to find the last whole batch of {}, sending all of it", slice, e);
            return slice;
        } catch (RuntimeException e) {
            slice.release();
            throw e;
        }
    }

    /// Reads the records from `offset` on, from the tier that has them.
    ///
    /// @param skips whether the partition's directory is too slow to wait for
    private PartitionRead readAt(
            long offset,
            SessionPartition requested,
            Partition partition,
            FetchParams params,
            int bytesMax,
            boolean atLeastOneBatch,
            boolean skips) {
        Fetcher fetcher = params.fetcher();
        int limit = Math.max(0, Math.min(requested.position().bytesMax(), bytesMax));
        try {
            return switch (partition.read(
                    log -> readLocal(log, offset, limit, params, atLeastOneBatch))) {
                case LogSlice slice
                        when (skips && !isResident(slice))
                                || isThrottled(partition, slice, fetcher) -> {
                    slice.release();
                    yield withheld(requested, slice.offsets());
                }
                case LogSlice slice -> {
                    PartitionRead read =
                            found(
                                    requested,
                                    partition,
                                    slice.offsets(),
                                    slice,
                                    slice.abortedTransactions(),
                                    params);
                    if (params.isPipelined() && read.hasRecords()) {
                        // If the next offset is unknown, the follower will rejoin the session.
                        new SentRange(offset, Math.max(offset, slice.nextOffset()))
                                .addTo(read.data());
                    }
                    yield read;
                }
                case LogRead.OutOfRange _ -> failed(requested, ErrorCode.OFFSET_OUT_OF_RANGE);
                case LogRead.Remote(LogOffsets offsets) when fetcher.isFollower() ->
                        movedToTieredStorage(requested, offsets);
                case LogRead.Remote(LogOffsets offsets) -> {
                    RemoteReader remote = partition.remote().reader();
                    int room = remote.responseBytesMax() - (params.bytesMax() - bytesMax);
                    yield switch (remote.read(
                            partition,
                            offset,
                            Math.clamp(room, 0, limit),
                            params.bound(),
                            atLeastOneBatch)) {
                        case RemoteRead.Found found ->
                                found(
                                        requested,
                                        partition,
                                        offsets,
                                        found.records(),
                                        found.aborted(),
                                        params);
                        case RemoteRead.Empty _ -> withheld(requested, offsets);
                        case RemoteRead.Waiting waiting -> waiting(requested, offsets, waiting);
                        case RemoteRead.Local(long next) ->
                                readAt(
                                        next,
                                        requested,
                                        partition,
                                        params,
                                        bytesMax,
                                        atLeastOneBatch,
                                        skips);
                    };
                }
            };
        } catch (NotResidentException e) {
            if (!skips) {
                throw e;
            }
            return withheld(requested, partition.log().offsets());
        }
    }

    private static LogRead readLocal(
            PartitionLog local,
            long offset,
            int limit,
            FetchParams params,
            boolean atLeastOneBatch) {
        LogRead read = local.read(offset, limit, params.bound(), atLeastOneBatch);
        return params.isPipelined() && read instanceof LogSlice slice ? wholeBatches(slice) : read;
    }

    private int preferredReplica(Partition partition, FetchParams params, long offset) {
        ReplicaSelection selection = params.selection();
        if (selection != null) {
            return selection.preferred(partition, offset);
        }
        String rack = params.fetcher().rack();
        return rack.isEmpty() ? ReplicaSelector.NONE : selector.select(partition, rack, offset);
    }

    /// Whether the slice can be sent without disk I/O. This must be checked in advance, because a
    /// slice cannot be dropped once the response is being sent.
    private static boolean isResident(LogSlice slice) {
        return slice.isEmpty()
                || slice.lease().file().isResident(slice.position(), slice.sizeBytes());
    }

    /// Whether to withhold records from a follower outside the ISR because the leader replication
    /// quota is exceeded.
    private boolean isThrottled(Partition partition, LogSlice slice, Fetcher fetcher) {
        if (!fetcher.isFollower()
                || slice.isEmpty()
                || !throttle.isThrottled(partition.topicPartition())) {
            return false;
        }
        boolean inSync =
                partition.leadership() instanceof Leadership.Leading leading
                        && leading.isr().contains(fetcher.replicaId());
        if (!inSync && throttle.isExceeded()) {
            return true;
        }
        throttle.count(partition.topicPartition(), slice.sizeBytes());
        return false;
    }

    /// Returns a result without records, for a partition that is throttled, on a slow disk, remote
    /// or waiting for a replica selection. The result has no source partition, so the fetch does
    /// not watch it: new records would be withheld too.
    private static PartitionRead withheld(SessionPartition requested, LogOffsets offsets) {
        PartitionData data = data(requested, offsets).records(BufferedRecords.EMPTY);
        data.abortedTransactions(null);
        return new PartitionRead(requested, data, null);
    }

    private static FollowerFetch followerFetch(FetchParams params, FetchPosition position) {
        Fetcher fetcher = params.fetcher();
        return new FollowerFetch(
                fetcher.replicaId(),
                fetcher.brokerEpoch(),
                position.currentLeaderEpoch(),
                position.fetchOffset(),
                position.fetcherLogStartOffset(),
                position.sendOffset(),
                params.bytesMin() > 1 ? params.waitMsMax() : 0);
    }

    /// Returns a result that redirects the consumer to a preferred read replica.
    private static PartitionRead redirect(
            SessionPartition requested, Partition partition, int brokerId) {
        PartitionData data =
                data(requested, partition.log().offsets())
                        .records(BufferedRecords.EMPTY)
                        .preferredReadReplica(brokerId);
        data.abortedTransactions(null);
        return new PartitionRead(requested, data, partition);
    }

    private static PartitionRead found(
            SessionPartition requested,
            Partition partition,
            LogOffsets offsets,
            ReleasableRecords records,
            List<AbortedTransaction> aborted,
            FetchParams params) {
        PartitionData data = data(requested, offsets);
        if (params.bound() == ReadBound.LAST_STABLE) {
            data.abortedTransactions(aborted(aborted));
        } else {
            data.abortedTransactions(null);
        }
        int availableBytes =
                records instanceof LogSlice slice ? slice.availableBytes() : records.sizeBytes();
        if (records.sizeBytes() == 0) {
            records.release();
            data.records(BufferedRecords.EMPTY);
        } else {
            data.records(records);
        }
        return new PartitionRead(
                requested,
                data,
                partition,
                availableBytes,
                offsets.logEndOffset(),
                null,
                PartitionRead.NOT_PACED);
    }

    /// Returns the result for a partition whose records have not arrived from remote storage.
    private static PartitionRead waiting(
            SessionPartition requested, LogOffsets offsets, RemoteRead.Waiting waiting) {
        PartitionRead read =
                waiting.error() == ErrorCode.NONE
                        ? withheld(requested, offsets)
                        : failed(requested, waiting.error());
        return read.awaiting(waiting);
    }

    /// Returns the error that makes a follower restart from the remote tier (KIP-405). Unlike other
    /// errors it has the offsets, because the follower takes its log start offset from it.
    private static PartitionRead movedToTieredStorage(
            SessionPartition requested, LogOffsets offsets) {
        PartitionRead read = withheld(requested, offsets);
        read.data().errorCode(ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE.code());
        return read;
    }

    private static List<FetchResponse.AbortedTransaction> aborted(
            List<AbortedTransaction> transactions) {
        List<FetchResponse.AbortedTransaction> listed = new ArrayList<>(transactions.size());
        for (AbortedTransaction transaction : transactions) {
            listed.add(
                    new FetchResponse.AbortedTransaction()
                            .producerId(transaction.producerId())
                            .firstOffset(transaction.firstOffset()));
        }
        return listed;
    }

    private static PartitionRead diverging(
            SessionPartition requested, Partition partition, EpochEndOffset end) {
        PartitionData data =
                data(requested, partition.log().offsets()).records(BufferedRecords.EMPTY);
        data.divergingEpoch().epoch(end.epoch()).endOffset(end.endOffset());
        data.abortedTransactions(null);
        return new PartitionRead(requested, data, partition);
    }

    /// Returns the result of a failed read. As in Kafka, the aborted transactions are null, except
    /// for an unknown partition, where they are an empty list.
    static PartitionRead failed(SessionPartition requested, ErrorCode error) {
        PartitionRead read =
                new PartitionRead(
                        requested,
                        new PartitionData()
                                .partitionIndex(requested.key().partition())
                                .errorCode(error.code())
                                .highWatermark(-1)
                                .records(BufferedRecords.EMPTY),
                        null);
        if (!read.isUnknown()) {
            read.data().abortedTransactions(null);
        }
        return read;
    }

    private static PartitionData data(SessionPartition requested, LogOffsets offsets) {
        return new PartitionData()
                .partitionIndex(requested.key().partition())
                .highWatermark(offsets.highWatermark())
                .lastStableOffset(offsets.lastStableOffset())
                .logStartOffset(offsets.logStartOffset());
    }
}
