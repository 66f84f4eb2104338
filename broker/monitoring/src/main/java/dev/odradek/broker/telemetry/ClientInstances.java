package dev.odradek.broker.telemetry;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.measure.Meter;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.controller.decision.Uuids;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.message.GetTelemetrySubscriptionsRequest;
import dev.odradek.wire.message.GetTelemetrySubscriptionsResponse;
import dev.odradek.wire.message.PushTelemetryRequest;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides which clients push which metrics, and enforces the limits on push size and frequency.
/// Remembers the most recent clients until their connection closes or they are inactive for three
/// intervals.
///
/// Source: Kafka 4.3.1 ClientMetricsManager; requests are validated in the same order.
@OwnedBy("its own monitor, which is not held during a callback")
final class ClientInstances {
    /// The maximum number of tracked clients, as in Kafka. A bound is needed because clients choose
    /// their own instance IDs.
    static final int INSTANCES_MAX = 16_384;

    private static final Uuid RESERVED_ID = Uuid.METADATA_TOPIC;
    private static final long SWEEP_MS = 10_000;
    private static final List<Byte> CODECS =
            Stream.of(Compression.ZSTD, Compression.LZ4, Compression.GZIP, Compression.SNAPPY)
                    .map(each -> (byte) each.id())
                    .toList();

    private final Clock clock;
    private final Uuids ids;
    private final int pushBytesMax;

    /// In access order: the least recently seen client comes first.
    private final Map<Uuid, ClientInstance> instances = new LinkedHashMap<>(16, 0.75f, true);

    /// The client that last used each open connection.
    private final Map<String, Uuid> connections = new HashMap<>();

    private Subscriptions subscriptions = Subscriptions.NONE;
    private long sweptAtMs;
    private final Meter unknownSubscriptions;

    /// @param pushBytesMax the size limit of one push, before and after decompression
    ClientInstances(Clock clock, RandomGenerator random, int pushBytesMax) {
        this.clock = clock;
        this.ids = new Uuids(random);
        this.pushBytesMax = pushBytesMax;
        this.sweptAtMs = clock.monotonicMs();
        this.unknownSubscriptions = new Meter("requests", clock);
    }

    synchronized void subscriptions(Subscriptions now) {
        subscriptions = now;
    }

    /// Returns a client's subscription.
    synchronized GetTelemetrySubscriptionsResponse getSubscriptions(
            RequestContext context, GetTelemetrySubscriptionsRequest request) {
        Uuid requestedId = request.clientInstanceId();
        if (requestedId.equals(RESERVED_ID)) {
            return new GetTelemetrySubscriptionsResponse()
                    .errorCode(ErrorCode.INVALID_REQUEST.code());
        }
        long nowMs = clock.monotonicMs();
        ClientInstance instance =
                instance(requestedId.isZero() ? newId() : requestedId, context, nowMs);
        if (!instance.tryGetSubscription(nowMs)) {
            return new GetTelemetrySubscriptionsResponse()
                    .errorCode(ErrorCode.THROTTLING_QUOTA_EXCEEDED.code());
        }
        Subscriptions.Effective subscription = instance.subscription();
        return new GetTelemetrySubscriptionsResponse()
                .clientInstanceId(instance.client.instanceId())
                .subscriptionId(subscription.id())
                .requestedMetrics(subscription.metrics())
                .acceptedCompressionTypes(CODECS)
                .pushIntervalMs(subscription.intervalMs())
                .telemetryMaxBytes(pushBytesMax)
                .deltaTemporality(true);
    }

    /// Decides whether a client may push now, and which of its metrics are kept.
    synchronized PushAdmission admit(RequestContext context, PushTelemetryRequest request) {
        Uuid id = request.clientInstanceId();
        if (id.isZero() || id.equals(RESERVED_ID)) {
            return new PushAdmission(ErrorCode.INVALID_REQUEST, null, 0, List.of());
        }
        long nowMs = clock.monotonicMs();
        ClientInstance instance = instance(id, context, nowMs);
        ErrorCode error = validate(instance, request, nowMs);
        instance.recordResult(error);
        if (error == ErrorCode.NONE && request.terminating()) {
            instance.terminate();
        }
        Subscriptions.Effective subscription = instance.subscription();
        return new PushAdmission(
                error, instance.client, subscription.intervalMs(), subscription.metrics());
    }

    private ErrorCode validate(ClientInstance instance, PushTelemetryRequest request, long nowMs) {
        if (instance.isTerminating()) {
            return ErrorCode.INVALID_REQUEST;
        }
        if (!instance.tryPush(request.terminating(), nowMs)) {
            return ErrorCode.THROTTLING_QUOTA_EXCEEDED;
        }
        if (request.subscriptionId() != instance.subscription().id()) {
            unknownSubscriptions.mark(1);
            return ErrorCode.UNKNOWN_SUBSCRIPTION_ID;
        }
        if (Compression.of(request.compressionType()) == null) {
            return ErrorCode.UNSUPPORTED_COMPRESSION_TYPE;
        }
        return request.metrics().length > pushBytesMax
                ? ErrorCode.TELEMETRY_TOO_LARGE
                : ErrorCode.NONE;
    }

    /// Records the result of exporting an admitted push.
    synchronized void recordExport(Uuid id, ExportOutcome outcome, long nanos) {
        ClientInstance instance = instances.get(id);
        if (instance != null) {
            instance.recordExport(outcome == ExportOutcome.EXPORTED, nanos);
            instance.recordResult(outcome.error());
        }
    }

    private ClientInstance instance(Uuid id, RequestContext context, long nowMs) {
        sweep(nowMs);
        String connectionId = context.connection().id();
        ClientInstance instance = instances.get(id);
        if (instance == null || instance.isExpired(nowMs)) {
            if (instances.size() >= INSTANCES_MAX && instance == null) {
                instances.remove(instances.keySet().iterator().next());
            }
            instance =
                    new ClientInstance(PushingClient.of(id, context), subscriptions, connectionId);
            instances.put(id, instance);
        }
        connections.replace(connectionId, id);
        instance.refreshSubscription(subscriptions);
        instance.touch(connectionId, nowMs);
        return instance;
    }

    private void sweep(long nowMs) {
        if (nowMs - sweptAtMs >= SWEEP_MS) {
            sweptAtMs = nowMs;
            instances.values().removeIf(each -> each.isExpired(nowMs));
        }
    }

    private Uuid newId() {
        Uuid id = ids.next();
        while (instances.containsKey(id)) {
            id = ids.next();
        }
        return id;
    }

    /// Registers a connection that carries telemetry requests.
    ///
    /// @return whether the connection is new, in which case the caller must call [#disconnected]
    ///   when it closes
    synchronized boolean connected(String connectionId) {
        return connections.putIfAbsent(connectionId, Uuid.ZERO) == null;
    }

    /// Removes the client of a closed connection.
    ///
    /// @return the client's instance ID; null if the client is not tracked or has since used
    ///   another connection
    synchronized @Nullable Uuid disconnected(String connectionId) {
        Uuid id = connections.remove(connectionId);
        ClientInstance instance = id == null ? null : instances.get(id);
        if (instance == null || !instance.connectionId.equals(connectionId)) {
            return null;
        }
        instances.remove(id);
        return id;
    }

    synchronized int count() {
        sweep(clock.monotonicMs());
        return instances.size();
    }

    Meter unknownSubscriptions() {
        return unknownSubscriptions;
    }

    synchronized List<ClientMetrics.Counts> counts() {
        sweep(clock.monotonicMs());
        return instances.values().stream().map(ClientInstance::counts).toList();
    }
}
