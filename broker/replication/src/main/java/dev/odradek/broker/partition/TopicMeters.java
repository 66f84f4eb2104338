package dev.odradek.broker.partition;

import dev.odradek.base.measure.Meter;
import dev.odradek.wire.ErrorCode;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/// The traffic meters of a topic on this broker. All partitions of the topic share one instance, so
/// recording needs no lookup. As with Kafka's MBeans, a meter is created on its first event,
/// because with many topics most have no traffic.
///
/// Thread-safe.
public final class TopicMeters {
    private static final int KINDS = Traffic.values().length;

    private final BrokerMeters broker;
    private volatile @Nullable AtomicReferenceArray<@Nullable Meter> meters;

    TopicMeters(BrokerMeters broker) {
        this.broker = broker;
    }

    /// The broker-wide meters.
    public BrokerMeters broker() {
        return broker;
    }

    /// Records events for the topic and for the broker.
    ///
    /// @param nowNanos the current [dev.odradek.base.time.Clock#nanoTime()]
    public void mark(Traffic kind, long events, long nowNanos) {
        Meter known = find(kind);
        (known == null ? create(kind) : known).mark(events, nowNanos);
        broker.mark(kind, events, nowNanos);
    }

    /// Like [#mark], for callers that do not have the current time.
    public void markNow(Traffic kind, long events) {
        mark(kind, events, broker.nanoTime());
    }

    /// Records an append to a partition.
    public void recordAppend(long records, int sizeBytes, long nowNanos) {
        mark(Traffic.PRODUCE_REQUESTS, 1, nowNanos);
        mark(Traffic.MESSAGES_IN, records, nowNanos);
        mark(Traffic.BYTES_IN, sizeBytes, nowNanos);
    }

    /// Records a rejected batch.
    public void recordRejection(ErrorCode error, int sizeBytes, long nowNanos) {
        mark(Traffic.PRODUCE_REQUESTS, 1, nowNanos);
        if (error == ErrorCode.MESSAGE_TOO_LARGE) {
            mark(Traffic.BYTES_REJECTED, sizeBytes, nowNanos);
        }
        if (!isExpected(error)) {
            mark(Traffic.FAILED_PRODUCE_REQUESTS, 1, nowNanos);
        }
    }

    /// Whether Kafka excludes the error from failed produce requests. Source:
    /// ReplicaManager.appendToLocalLog.
    private static boolean isExpected(ErrorCode error) {
        return switch (error) {
            case UNKNOWN_TOPIC_OR_PARTITION,
                    UNKNOWN_TOPIC_ID,
                    NOT_LEADER_OR_FOLLOWER,
                    MESSAGE_TOO_LARGE,
                    RECORD_LIST_TOO_LARGE,
                    CORRUPT_MESSAGE,
                    KAFKA_STORAGE_ERROR ->
                    true;
            default -> false;
        };
    }

    /// @return null if there has been no traffic of this kind
    public @Nullable Meter find(Traffic kind) {
        AtomicReferenceArray<@Nullable Meter> known = meters;
        return known == null ? null : known.get(kind.ordinal());
    }

    private synchronized Meter create(Traffic kind) {
        AtomicReferenceArray<@Nullable Meter> known = meters;
        if (known == null) {
            known = new AtomicReferenceArray<>(KINDS);
            meters = known;
        }
        Meter meter = known.get(kind.ordinal());
        if (meter == null) {
            meter = broker.newMeter(kind);
            known.set(kind.ordinal(), meter);
        }
        return meter;
    }

    /// Removes the leader-only meters when this broker no longer leads any partition of the topic,
    /// so that stale values are not reported (KAFKA-8392).
    synchronized void removeLeaderMeters() {
        AtomicReferenceArray<@Nullable Meter> known = meters;
        if (known != null) {
            for (Traffic kind : Traffic.values()) {
                if (kind.scope() == Traffic.Scope.LEADER) {
                    known.set(kind.ordinal(), null);
                }
            }
        }
    }
}
