package dev.odradek.broker.fetch;

import dev.odradek.base.measure.Meter;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.fetch.FetchContext.PartitionRead;
import dev.odradek.broker.partition.DelayedRequestCounter;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Traffic;
import java.util.List;

/// Records fetch metrics, both broker-wide and for the topics that are read.
///
/// Thread-safe.
public final class FetchMeters {
    /// Sentinel for a clock that has not been read yet. Most fetches find no data and never need
    /// the clock.
    private static final long NOT_YET = Long.MIN_VALUE;

    private final Clock clock;
    private final DelayedRequestCounter waiting = new DelayedRequestCounter();
    private final DelayedRequestCounter remoteWaiting = new DelayedRequestCounter();
    private final Meter remoteExpirations;
    private final Meter consumerExpirations;
    private final Meter followerExpirations;
    private final Meter evictedSessions;

    FetchMeters(Clock clock) {
        this.clock = clock;
        remoteExpirations = new Meter("requests", clock);
        consumerExpirations = new Meter("requests", clock);
        followerExpirations = new Meter("requests", clock);
        evictedSessions = new Meter("evictions", clock);
    }

    /// The fetches that are waiting for more data.
    public DelayedRequestCounter waiting() {
        return waiting;
    }

    /// The fetches that are waiting for remote storage.
    public DelayedRequestCounter remoteWaiting() {
        return remoteWaiting;
    }

    /// The rate of fetches that waited for remote storage in vain.
    public Meter remoteExpirations() {
        return remoteExpirations;
    }

    /// The rate of consumer fetches that expired before reaching their minimum bytes.
    public Meter consumerExpirations() {
        return consumerExpirations;
    }

    /// The rate of follower fetches that expired before reaching their minimum bytes.
    public Meter followerExpirations() {
        return followerExpirations;
    }

    /// The rate of sessions evicted to make room for others.
    public Meter evictedSessions() {
        return evictedSessions;
    }

    void onExpired(Fetcher fetcher) {
        (fetcher.isFollower() ? followerExpirations : consumerExpirations).mark(1);
    }

    /// Records the bytes sent in a response.
    void onResponse(List<PartitionRead> reads, Fetcher fetcher) {
        long nowNanos = NOT_YET;
        for (PartitionRead read : reads) {
            Partition source = read.source();
            int sizeBytes = read.sizeBytes();
            if (source == null || sizeBytes == 0 || read.partition().isForgotten()) {
                continue;
            }
            nowNanos = nowNanos == NOT_YET ? clock.nanoTime() : nowNanos;
            if (!fetcher.isFollower()) {
                source.meters().mark(Traffic.BYTES_OUT, sizeBytes, nowNanos);
                source.traffic().onConsumerRead(sizeBytes);
                continue;
            }
            var meters = source.meters().broker();
            meters.mark(Traffic.REPLICATION_BYTES_OUT, sizeBytes, nowNanos);
            if (source.isAdding(fetcher.replicaId())) {
                meters.mark(Traffic.REASSIGNMENT_BYTES_OUT, sizeBytes, nowNanos);
            }
        }
    }
}
