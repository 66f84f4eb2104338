package dev.odradek.broker.partition;

import dev.odradek.base.measure.Histogram;
import dev.odradek.base.measure.Meter;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.partition.IsrProposals.Result;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.ErrorCode;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The broker-wide meters of all partitions, and the registry of per-topic meters.
///
/// Thread-safe.
public final class BrokerMeters {
    private final Clock clock;
    private final Meter isrExpands;
    private final Meter isrShrinks;
    private final Meter failedIsrUpdates;
    private final DisputedTruncations disputedTruncations;
    private final Meter[] traffic;
    private final Map<String, TopicMeters> topics = new ConcurrentHashMap<>();
    private final DelayedRequestCounter produces = new DelayedRequestCounter();
    private final DelayedRequestCounter deletions = new DelayedRequestCounter();
    private final DelayedRequestCounter remoteSearches = new DelayedRequestCounter();
    private final ExpiredRequests expiredProduces;
    private final ExpiredRequests expiredRemoteSearches;
    private final Histogram produceConversionMs;
    private final Histogram produceConversionBytes;
    private final Histogram fetchConversionMs;
    private final Histogram fetchConversionBytes;

    public BrokerMeters(Clock clock) {
        this.clock = clock;
        isrExpands = new Meter("expands", clock);
        isrShrinks = new Meter("shrinks", clock);
        failedIsrUpdates = new Meter("failedUpdates", clock);
        disputedTruncations = new DisputedTruncations(clock);
        expiredProduces = new ExpiredRequests(clock);
        expiredRemoteSearches = new ExpiredRequests(clock);
        produceConversionMs = Histogram.striped(clock, 1);
        produceConversionBytes = Histogram.striped(clock, 1);
        fetchConversionMs = Histogram.striped(clock, 1);
        fetchConversionBytes = Histogram.striped(clock, 1);
        traffic = Arrays.stream(Traffic.values()).map(this::newMeter).toArray(Meter[]::new);
    }

    long nanoTime() {
        return clock.nanoTime();
    }

    Meter newMeter(Traffic kind) {
        return new Meter(kind.eventType(), clock);
    }

    public DisputedTruncations disputedTruncations() {
        return disputedTruncations;
    }

    // --- ISR changes -----------------------------------------------------------------------------

    /// The rate of ISR expansions requested by this broker.
    public Meter isrExpands() {
        return isrExpands;
    }

    /// The rate of ISR shrinks requested by this broker.
    public Meter isrShrinks() {
        return isrShrinks;
    }

    /// The rate of ISR changes that the controller rejected.
    public Meter failedIsrUpdates() {
        return failedIsrUpdates;
    }

    /// @param before the leadership state when the change was requested
    void onIsrResponse(Leadership.Leading before, Result response) {
        if (response.error() != ErrorCode.NONE) {
            failedIsrUpdates.mark(1);
        } else if (response.isr().size() > before.isr().size()) {
            isrExpands.mark(1);
        } else {
            isrShrinks.mark(1);
        }
    }

    // --- Traffic ---------------------------------------------------------------------------------

    /// Returns the meter for all topics combined.
    public Meter traffic(Traffic kind) {
        return traffic[kind.ordinal()];
    }

    /// Records events in the meter for all topics combined.
    ///
    /// @param nowNanos the current [Clock#nanoTime()]
    public void mark(Traffic kind, long events, long nowNanos) {
        traffic[kind.ordinal()].mark(events, nowNanos);
    }

    /// Like [#mark], for callers that do not have the current time.
    public void markNow(Traffic kind, long events) {
        traffic[kind.ordinal()].mark(events);
    }

    /// A view of the meters of the topics with replicas on this broker, by topic name.
    public Map<String, TopicMeters> topics() {
        return topics;
    }

    /// Returns the meters of a topic, creating them if necessary. Each partition keeps a reference
    /// to the result.
    TopicMeters topic(String name) {
        return topics.computeIfAbsent(name, _ -> new TopicMeters(this));
    }

    /// Removes the meters of a topic that no longer has a replica on this broker.
    public void removeTopic(String topic) {
        topics.remove(topic);
        expiredProduces.removeTopic(topic);
        expiredRemoteSearches.removeTopic(topic);
    }

    /// Called when this broker no longer leads any partition of the topic.
    public void onNoLeadership(String topic) {
        TopicMeters known = topics.get(topic);
        if (known != null) {
            known.removeLeaderMeters();
        }
    }

    // --- Conversions -----------------------------------------------------------------------------

    /// Records a conversion of records to another codec or message format.
    ///
    /// @param api Produce or Fetch
    public void recordConversion(ApiKey api, long nanos, long temporaryBytes) {
        conversionMs(api).record(Math.round(nanos / 1e6));
        conversionBytes(api).record(temporaryBytes);
    }

    public Histogram conversionMs(ApiKey api) {
        return api == ApiKey.PRODUCE ? produceConversionMs : fetchConversionMs;
    }

    public Histogram conversionBytes(ApiKey api) {
        return api == ApiKey.PRODUCE ? produceConversionBytes : fetchConversionBytes;
    }

    // --- Delayed requests ------------------------------------------------------------------------

    /// The produce requests that are waiting for their records to be acknowledged.
    public DelayedRequestCounter produces() {
        return produces;
    }

    /// The DeleteRecords requests that are waiting for all replicas.
    public DelayedRequestCounter deletions() {
        return deletions;
    }

    /// The ListOffsets requests that are waiting for searches in remote storage.
    public DelayedRequestCounter remoteSearches() {
        return remoteSearches;
    }

    /// The produce requests that timed out waiting for replication.
    public ExpiredRequests expiredProduces() {
        return expiredProduces;
    }

    /// The ListOffsets requests that timed out waiting for remote storage.
    public ExpiredRequests expiredRemoteSearches() {
        return expiredRemoteSearches;
    }
}
