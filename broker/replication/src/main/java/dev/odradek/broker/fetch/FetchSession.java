package dev.odradek.broker.fetch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.dispatch.FetchKey;
import dev.odradek.broker.fetch.FetchContext.PartitionRead;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionListener;
import dev.odradek.log.ReadBound;
import dev.odradek.wire.ErrorCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// An incremental fetch session (KIP-227). It keeps a fetcher's partitions in the order in which
/// they are served next, so that requests list only what changed.
///
/// ```
///   full request (ID 0, epoch 0) -> session with epoch 1
///   incremental request (ID, epoch n) -> response, epoch n + 1; 2^31 - 1 wraps to 1
///   request with epoch -1 -> session is closed
/// ```
///
/// Unchanged partitions are watched from one fetch to the next, and are not read again until they
/// change. The cost of a fetch therefore depends on its active partitions, not on the session size.
/// The exceptions are changes without a notification, for which [#CHECK_MS] applies. A partition
/// that changes while no fetch is waiting stops being watched, so an abandoned session adds no cost
/// to appends.
@OwnedBy("its own monitor, which is acquired after that of FetchSessions")
final class FetchSession {
    static final int INITIAL_EPOCH = 0;
    static final int FINAL_EPOCH = -1;

    /// How often the session adds its fetches to the per-topic metrics. Matches the tick interval
    /// of meters.
    private static final long COUNT_MS = 5_000;

    /// How often all partitions are read for a follower whose fetches have no broker epoch, and
    /// therefore do not show that it has registered again.
    private static final long REFRESH_MS = 5_000;

    /// How often all partitions are checked for the changes that concern no offsets, and so notify
    /// no listener: a new ISR, or a move to another log directory.
    private static final long CHECK_MS = 500;

    /// The estimated heap of a partition, besides the name of its topic.
    private static final int PARTITION_BYTES = 250;

    private final int id;
    private final boolean follower;
    private final boolean byTopicId;
    private final long createdMs;

    @GuardedBy("this")
    private final Map<FetchKey, SessionPartition> partitions = new LinkedHashMap<>();

    @GuardedBy("this")
    private final ChangedPartitions changed = new ChangedPartitions();

    private final AtomicLong cacheBytes;

    @GuardedBy("this")
    private long heapBytes;

    @GuardedBy("this")
    private int unknownPartitions;

    private final AtomicLong changes = new AtomicLong();
    private volatile @Nullable PartitionListener waiting;
    private volatile @Nullable FetchPipeline pipeline;

    @GuardedBy("this")
    private int epoch = 1;

    @GuardedBy("this")
    private int fetches;

    @GuardedBy("this")
    private long countedMs;

    @GuardedBy("this")
    private long lastUsedMs;

    @GuardedBy("this")
    private long refreshedMs;

    @GuardedBy("this")
    private long checkedMs;

    @GuardedBy("this")
    private ReadBound checkedBound = ReadBound.LOG_END;

    @GuardedBy("this")
    private boolean mustCheckAll = true;

    @GuardedBy("this")
    private long brokerEpoch = -1;

    @GuardedBy("this")
    private long permissionChanges;

    @GuardedBy("this")
    private boolean closed;

    // Whether a request has arrived since the last read began, which may have missed its positions.
    @GuardedBy("this")
    private boolean hasUnreadRequest;

    /// Relays the events of one partition to the waiting fetch, if there is one.
    private final class Watcher implements PartitionListener {
        private final SessionPartition partition;

        Watcher(SessionPartition partition) {
            this.partition = partition;
        }

        @Override
        public void onProgress(int sizeBytes) {
            markChanged(partition);
            changes.incrementAndGet();
            PartitionListener fetch = waiting;
            if (fetch == null) {
                unwatchIfIdle(partition);
            } else {
                fetch.onProgress(sizeBytes);
            }
        }

        @Override
        public void onOffsetsChanged() {
            markChanged(partition);
        }

        @Override
        public void onChange() {
            onProgress(UNKNOWN_BYTES);
        }
    }

    /// @param cacheBytes the total of [#heapBytes] of the sessions of followers, or of consumers,
    ///   which the session keeps up to date
    FetchSession(int id, boolean follower, boolean byTopicId, AtomicLong cacheBytes, long nowMs) {
        this.cacheBytes = cacheBytes;
        this.id = id;
        this.follower = follower;
        this.byTopicId = byTopicId;
        this.createdMs = nowMs;
        this.lastUsedMs = nowMs;
        this.countedMs = nowMs;
        this.refreshedMs = nowMs;
    }

    int id() {
        return id;
    }

    /// Whether the session belongs to a follower. An active follower session is never evicted for a
    /// consumer session.
    boolean isFollower() {
        return follower;
    }

    long createdMs() {
        return createdMs;
    }

    synchronized long lastUsedMs() {
        return lastUsedMs;
    }

    synchronized int size() {
        return partitions.size();
    }

    /// Whether this is a consumer's session with a partition that [was
    /// unknown][PartitionRead#isUnknown] at its last read. A client can name any number of those
    /// without a permission, so such a session yields to all others.
    synchronized boolean isExpendable() {
        return !follower && unknownPartitions > 0;
    }

    /// Records which of the partitions are unknown.
    synchronized void countUnknown(List<PartitionRead> reads) {
        for (PartitionRead read : reads) {
            if (!read.partition().isForgotten()) {
                setUnknown(read.partition(), read.isUnknown());
            }
        }
    }

    @GuardedBy("this")
    private void setUnknown(SessionPartition partition, boolean isUnknown) {
        if (partition.isUnknown() != isUnknown) {
            partition.setUnknown(isUnknown);
            unknownPartitions += isUnknown ? 1 : -1;
        }
    }

    synchronized List<FetchKey> keys() {
        return List.copyOf(partitions.keySet());
    }

    /// See [FetchContext#capacityBytes].
    synchronized int capacityBytes(int bytesMax) {
        return SessionPartition.capacityBytes(partitions.values(), bytesMax);
    }

    /// Returns the estimated heap of the session, or 0 once it is closed.
    synchronized long heapBytes() {
        return heapBytes;
    }

    @GuardedBy("this")
    private void weigh(FetchKey key, int sign) {
        if (!closed) {
            int bytes = sign * (PARTITION_BYTES + 2 * key.topic().length());
            heapBytes += bytes;
            cacheBytes.addAndGet(bytes);
        }
    }

    /// Populates a new session with the partitions of its first request.
    ///
    /// @param requests null unless the session is pipelined
    synchronized void begin(List<SessionPartition> requested, @Nullable FetchPipeline requests) {
        requested.forEach(this::add);
        pipeline = requests;
    }

    /// Returns null unless the session is pipelined.
    @Nullable FetchPipeline pipeline() {
        return pipeline;
    }

    @GuardedBy("this")
    private void add(SessionPartition partition) {
        partitions.put(partition.key(), partition);
        weigh(partition.key(), 1);
        changed.serveLast(partition);
        changed.add(partition);
    }

    /// Takes the monitor only for the first change since the partition was quiet.
    private void markChanged(SessionPartition partition) {
        if (!partition.isListed()) {
            synchronized (this) {
                changed.add(partition);
            }
        }
    }

    /// Applies the next incremental request to the session.
    ///
    /// @return NONE on success; INVALID_FETCH_SESSION_EPOCH if `requestEpoch` is not the expected
    ///   epoch, because an earlier response was lost or two fetchers share the session;
    ///   FETCH_SESSION_TOPIC_ID_ERROR if the request switches between topic IDs and names
    synchronized ErrorCode applyRequest(
            int requestEpoch,
            boolean requestByTopicId,
            Map<FetchKey, FetchPosition> requested,
            List<FetchKey> forgotten,
            long nowMs) {
        if (requestEpoch != epoch) {
            return ErrorCode.INVALID_FETCH_SESSION_EPOCH;
        }
        if (requestByTopicId != byTopicId) {
            return ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR;
        }
        epoch = nextEpoch(epoch);
        lastUsedMs = nowMs;
        update(requested, forgotten);
        hasUnreadRequest = true;
        changes.incrementAndGet();
        fetches++;
        if (nowMs - countedMs >= COUNT_MS) {
            countedMs = nowMs;
            countFetches();
        }
        // The earlier fetch is superseded or, in a pipeline, reads the new positions.
        wakeWaiting();
        return ErrorCode.NONE;
    }

    private void wakeWaiting() {
        if (waiting instanceof PartitionListener fetch) {
            fetch.onChange();
        }
    }

    /// Returns the partitions with these keys, or none if a fetch is waiting and so reads them
    /// next.
    synchronized List<SessionPartition> findUnlessAwaited(Set<FetchKey> keys) {
        List<SessionPartition> found = new ArrayList<>();
        if (waiting == null) {
            for (FetchKey key : keys) {
                if (partitions.get(key) instanceof SessionPartition partition) {
                    found.add(partition);
                }
            }
        }
        return found;
    }

    /// Forces all partitions to be read again if the follower's broker epoch or the permissions
    /// have changed. This is needed because the leader records a follower's broker epoch (KIP-903),
    /// and reports a revoked permission, only when a partition is read.
    ///
    /// @param epoch the follower's broker epoch; -1 if not provided
    /// @param permissionCount the current
    ///   [dev.odradek.broker.dispatch.FetchAuthorization#changeCount]
    synchronized void refreshIfFetcherChanged(long epoch, long permissionCount) {
        boolean isDue = follower && epoch < 0 && lastUsedMs - refreshedMs >= REFRESH_MS;
        if (isDue || epoch != brokerEpoch || permissionCount != permissionChanges) {
            refreshedMs = lastUsedMs;
            brokerEpoch = epoch;
            permissionChanges = permissionCount;
            partitions.values().forEach(SessionPartition::clearQuiet);
            mustCheckAll = true;
        }
    }

    @GuardedBy("this")
    private void update(Map<FetchKey, FetchPosition> requested, List<FetchKey> forgotten) {
        requested.forEach((key, position) -> {
            SessionPartition known = partitions.get(key);
            if (known == null) {
                var added = new SessionPartition(key, position);
                var _ = added.takeUncountedFetches(fetches);
                add(added);
            } else {
                known.position(position);
                changed.add(known);
            }
        });
        for (FetchKey key : forgotten) {
            SessionPartition removed = partitions.remove(key);
            if (removed != null) {
                weigh(key, -1);
                setUnknown(removed, false);
                removed.forget();
                countFetchesOf(List.of(removed));
            }
        }
    }

    /// Updates the per-topic fetch counts in bulk. Every fetch counts for all topics in the
    /// session, including those of partitions that it does not read.
    @GuardedBy("this")
    private void countFetches() {
        countFetchesOf(partitions.values());
    }

    @GuardedBy("this")
    private void countFetchesOf(Collection<SessionPartition> counted) {
        int total = fetches;
        SessionPartition.count(counted, each -> each.takeUncountedFetches(total));
    }

    /// See [FetchContext#checkAllPartitions].
    synchronized void checkAllPartitions() {
        mustCheckAll = true;
    }

    /// Returns the partitions to read now, in serving order, omitting those known to be unchanged.
    synchronized List<SessionPartition> toRead(ReadBound bound) {
        hasUnreadRequest = false;
        if (mustCheckAll || bound != checkedBound || lastUsedMs - checkedMs >= CHECK_MS) {
            mustCheckAll = false;
            checkedBound = bound;
            checkedMs = lastUsedMs;
            for (SessionPartition partition : partitions.values()) {
                if (!partition.isQuiet(bound)) {
                    changed.add(partition);
                }
            }
        }
        return changed.toRead(bound);
    }

    /// Whether the request that set the session epoch to `expectedEpoch` must make way for later
    /// ones.
    synchronized boolean isSuperseded(int expectedEpoch) {
        return pipeline == null ? expectedEpoch != epoch : pipeline.mustCompleteFirst();
    }

    /// A counter that increases with each request, and each event on a watched partition.
    long changes() {
        return changes.get();
    }

    /// Registers a fetch that waits for more data, until [#stopWaiting]. If two fetches wait at
    /// once, only the later one is notified; the earlier one would fail with an invalid epoch
    /// anyway.
    synchronized void await(PartitionListener fetch, List<PartitionRead> reads, ReadBound bound) {
        countUnknown(reads);
        watchAndMarkQuiet(reads, bound);
        waiting = fetch;
    }

    /// Deregisters a waiting fetch.
    @SuppressWarnings("ReferenceEquality") // Compares identity on purpose.
    synchronized void stopWaiting(PartitionListener fetch) {
        if (waiting == fetch) {
            waiting = null;
        }
    }

    private synchronized void unwatchIfIdle(SessionPartition partition) {
        if (waiting == null) {
            partition.unwatch();
        }
    }

    @GuardedBy("this")
    private void watchAndMarkQuiet(List<PartitionRead> reads, ReadBound bound) {
        for (PartitionRead read : reads) {
            Partition source = read.source();
            if (source != null && !closed && !read.partition().isForgotten()) {
                changed.add(read.partition());
                if (!read.partition().isWatching(source, bound)) {
                    read.partition().watch(source, new Watcher(read.partition()), bound);
                }
                if (!read.hasRecords() && !hasUnreadRequest) {
                    read.partition().markQuietIfUnchanged(source, bound);
                }
            }
        }
    }

    /// Closes the session and stops watching its partitions.
    synchronized void close() {
        closed = true;
        cacheBytes.addAndGet(-heapBytes);
        heapBytes = 0;
        if (pipeline != null) {
            pipeline.close();
            wakeWaiting();
        }
        mustCheckAll = true;
        countFetches();
        partitions.values().forEach(SessionPartition::unwatch);
    }

    /// Selects the results that the response must include, and records them as sent. Partitions
    /// that returned records move to the end of the order, so that a small response limit starves
    /// no partition.
    ///
    /// @param expectedEpoch the session epoch, unless a later request has arrived
    /// @return null if a later request has arrived, and the session is not pipelined
    synchronized @Nullable List<PartitionRead> selectChanges(
            int expectedEpoch, List<PartitionRead> reads, ReadBound bound) {
        if (expectedEpoch != epoch && pipeline == null) {
            return null;
        }
        List<PartitionRead> included = new ArrayList<>();
        for (PartitionRead read : reads) {
            boolean hasRecords = read.hasRecords();
            if (read.partition().isForgotten()) {
                // The follower could mistake the result for one that follows its rejoining.
                read.release();
            } else if (read.partition().mustInclude(read.data(), hasRecords)) {
                included.add(read);
                read.partition().markSent(read.data());
            }
            if (hasRecords) {
                changed.serveLast(read.partition());
            }
        }
        countUnknown(reads);
        watchAndMarkQuiet(reads, bound);
        return included;
    }

    static int nextEpoch(int epoch) {
        return epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
    }
}
