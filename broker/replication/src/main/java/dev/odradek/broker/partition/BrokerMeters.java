package dev.odradek.broker.partition;

import dev.odradek.base.measure.Meter;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.partition.IsrProposals.Answer;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// What the partitions of a broker count together, and the way to what each topic counts.
///
/// Threads: any.
public final class BrokerMeters {
    private final Clock clock;
    private final Meter isrExpands;
    private final Meter isrShrinks;
    private final Meter failedIsrUpdates;
    private final Meter[] traffic;
    private final Map<String, TopicMeters> topics = new ConcurrentHashMap<>();
    private final WaitingRequests produces = new WaitingRequests();
    private final WaitingRequests deletions = new WaitingRequests();
    private final Meter expiredProduces;

    /// Of the few partitions that ever had any.
    private final Map<TopicPartition, Meter> expiredProducesOf = new ConcurrentHashMap<>();

    public BrokerMeters(Clock clock) {
        this.clock = clock;
        isrExpands = new Meter("expands", clock);
        isrShrinks = new Meter("shrinks", clock);
        failedIsrUpdates = new Meter("failedUpdates", clock);
        expiredProduces = new Meter("requests", clock);
        traffic = Arrays.stream(Traffic.values()).map(this::newMeter).toArray(Meter[]::new);
    }

    long nanoTime() {
        return clock.nanoTime();
    }

    Meter newMeter(Traffic kind) {
        return new Meter(kind.eventType(), clock);
    }

    // --- in-sync sets ----------------------------------------------------------------------------

    /// Changes of in-sync sets that this broker asked for: replicas came in.
    public Meter isrExpands() {
        return isrExpands;
    }

    /// Replicas went out.
    public Meter isrShrinks() {
        return isrShrinks;
    }

    /// The controller refused.
    public Meter failedIsrUpdates() {
        return failedIsrUpdates;
    }

    /// @param before what held when the controller was asked
    void onIsrAnswer(Leadership.Leading before, Answer answer) {
        if (answer.error() != ErrorCode.NONE) {
            failedIsrUpdates.mark(1);
        } else if (answer.isr().size() > before.isr().size()) {
            isrExpands.mark(1);
        } else {
            isrShrinks.mark(1);
        }
    }

    // --- traffic ---------------------------------------------------------------------------------

    /// Of all topics together.
    public Meter traffic(Traffic kind) {
        return traffic[kind.ordinal()];
    }

    /// Counts it for all topics together.
    ///
    /// @param nowNanos by the clock's [Clock#nanoTime()]
    public void mark(Traffic kind, long events, long nowNanos) {
        traffic[kind.ordinal()].mark(events, nowNanos);
    }

    /// As [#mark], for callers that do not know the time.
    public void markNow(Traffic kind, long events) {
        traffic[kind.ordinal()].mark(events);
    }

    /// Those of the topics with replicas here, by name; a view.
    public Map<String, TopicMeters> topics() {
        return topics;
    }

    /// For a partition of that topic, which keeps it.
    TopicMeters topic(String name) {
        return topics.computeIfAbsent(name, _ -> new TopicMeters(this));
    }

    /// No partition of the topic is here any more.
    public void forget(String topic) {
        topics.remove(topic);
        expiredProducesOf.keySet().removeIf(partition -> partition.topic().equals(topic));
    }

    /// No partition of the topic is led here any more.
    public void leadNone(String topic) {
        TopicMeters known = topics.get(topic);
        if (known != null) {
            known.leadNone();
        }
    }

    // --- requests that wait ----------------------------------------------------------------------

    /// Those that wait for their records to be acknowledged.
    public WaitingRequests produces() {
        return produces;
    }

    /// Those that wait for all replicas to have deleted records.
    public WaitingRequests deletions() {
        return deletions;
    }

    /// How often the records of a partition were not acknowledged in time, all together.
    public Meter expiredProduces() {
        return expiredProduces;
    }

    /// The same of each partition of which that is true; a view.
    public Map<TopicPartition, Meter> expiredProducesOf() {
        return expiredProducesOf;
    }

    /// Records were not acknowledged in time.
    void onExpiredProduce(TopicPartition partition) {
        expiredProduces.mark(1);
        expiredProducesOf.computeIfAbsent(partition, _ -> new Meter("requests", clock)).mark(1);
    }
}
