package dev.odradek.broker.fetch;

import dev.odradek.base.measure.Meter;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.fetch.FetchContext.PartitionRead;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Traffic;
import dev.odradek.broker.partition.WaitingRequests;
import java.util.List;

/// Records fetch metrics, both broker-wide and for the topics that are read.
///
/// Thread-safe.
public final class FetchMeters {
    /// Marks a time that has not been read yet. Most fetches find no data and never need the clock.
    private static final long NOT_YET = Long.MIN_VALUE;

    private final Clock clock;
    private final WaitingRequests waiting = new WaitingRequests();
    private final Meter expiredOfConsumers;
    private final Meter expiredOfFollowers;
    private final Meter evictedSessions;

    FetchMeters(Clock clock) {
        this.clock = clock;
        expiredOfConsumers = new Meter("requests", clock);
        expiredOfFollowers = new Meter("requests", clock);
        evictedSessions = new Meter("evictions", clock);
    }

    /// The fetches that are waiting for more data.
    public WaitingRequests waiting() {
        return waiting;
    }

    /// The rate of consumer fetches that expired before reaching their minimum bytes.
    public Meter expiredOfConsumers() {
        return expiredOfConsumers;
    }

    /// The rate of follower fetches that expired before reaching their minimum bytes.
    public Meter expiredOfFollowers() {
        return expiredOfFollowers;
    }

    /// The rate of sessions evicted to make room for others.
    public Meter evictedSessions() {
        return evictedSessions;
    }

    void onExpired(Fetcher fetcher) {
        (fetcher.isFollower() ? expiredOfFollowers : expiredOfConsumers).mark(1);
    }

    /// Records the bytes sent in a response.
    void onAnswer(List<PartitionRead> reads, Fetcher fetcher) {
        long nowNanos = NOT_YET;
        for (PartitionRead read : reads) {
            Partition source = read.source();
            int sizeBytes = read.sizeBytes();
            if (source == null || sizeBytes == 0) {
                continue;
            }
            nowNanos = nowNanos == NOT_YET ? clock.nanoTime() : nowNanos;
            if (!fetcher.isFollower()) {
                source.meters().mark(Traffic.BYTES_OUT, sizeBytes, nowNanos);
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
