package dev.odradek.broker.partition;

import dev.odradek.base.measure.Meter;
import dev.odradek.wire.ErrorCode;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/// Counts the traffic of a topic on this broker. All partitions of the topic share it, so that who
/// has a partition at hand looks nothing up. A meter is made with its first event, as Kafka's MBean
/// is: most topics of many have none.
///
/// Threads: any.
public final class TopicMeters {
    private static final int KINDS = Traffic.values().length;

    private final BrokerMeters broker;
    private volatile @Nullable AtomicReferenceArray<@Nullable Meter> meters;

    TopicMeters(BrokerMeters broker) {
        this.broker = broker;
    }

    /// What all topics count together.
    public BrokerMeters broker() {
        return broker;
    }

    /// Counts it for the topic and for all.
    ///
    /// @param nowNanos by the clock's [dev.odradek.base.time.Clock#nanoTime()]
    public void mark(Traffic kind, long events, long nowNanos) {
        Meter known = find(kind);
        (known == null ? make(kind) : known).mark(events, nowNanos);
        broker.mark(kind, events, nowNanos);
    }

    /// As [#mark], for callers that do not know the time.
    public void markNow(Traffic kind, long events) {
        mark(kind, events, broker.nanoTime());
    }

    /// A partition has taken records.
    public void taken(long records, int sizeBytes, long nowNanos) {
        mark(Traffic.PRODUCE_REQUESTS, 1, nowNanos);
        mark(Traffic.MESSAGES_IN, records, nowNanos);
        mark(Traffic.BYTES_IN, sizeBytes, nowNanos);
    }

    /// A partition has refused a batch.
    public void refused(ErrorCode error, int sizeBytes, long nowNanos) {
        mark(Traffic.PRODUCE_REQUESTS, 1, nowNanos);
        if (error == ErrorCode.MESSAGE_TOO_LARGE) {
            mark(Traffic.BYTES_REJECTED, sizeBytes, nowNanos);
        }
        if (!isExpected(error)) {
            mark(Traffic.FAILED_PRODUCE_REQUESTS, 1, nowNanos);
        }
    }

    /// What Kafka does not call a failure of the broker. Source: ReplicaManager.appendToLocalLog.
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

    /// @return null when there was no such traffic
    public @Nullable Meter find(Traffic kind) {
        AtomicReferenceArray<@Nullable Meter> known = meters;
        return known == null ? null : known.get(kind.ordinal());
    }

    private synchronized Meter make(Traffic kind) {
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

    /// No partition of the topic is led here any more: what only leaders count is of no interest,
    /// and would be taken for news (KAFKA-8392).
    synchronized void leadNone() {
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
