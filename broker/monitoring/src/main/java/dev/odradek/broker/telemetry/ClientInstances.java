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

/// Decides which clients push which metrics, and how much and how often they may. Remembers those
/// that came last, until their connection ends or they are silent for three intervals.
///
/// Source: Kafka 4.3.1 ClientMetricsManager, in whose order requests are checked.
@OwnedBy("its own monitor, which is not held during a callback")
final class ClientInstances {
    /// Clients choose their ids, so there may be any number. As many as Kafka remembers.
    static final int INSTANCES_MAX = 16_384;

    private static final long SWEEP_MS = 10_000;
    private static final List<Byte> CODECS =
            Stream.of(Compression.ZSTD, Compression.LZ4, Compression.GZIP, Compression.SNAPPY)
                    .map(each -> (byte) each.id())
                    .toList();

    private final Clock clock;
    private final Uuids ids;
    private final int pushBytesMax;

    /// The one that was silent for longest comes first.
    private final Map<Uuid, ClientInstance> instances = new LinkedHashMap<>(16, 0.75f, true);

    /// Which client each open connection was used by last.
    private final Map<String, Uuid> connections = new HashMap<>();

    private Subscriptions subscriptions = Subscriptions.NONE;
    private long sweptAtMs;
    private final Meter unknownSubscriptions;

    /// @param pushBytesMax most bytes of one push, before and after decompression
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

    /// Tells a client what it is asked for.
    synchronized GetTelemetrySubscriptionsResponse ask(
            RequestContext context, GetTelemetrySubscriptionsRequest request) {
        Uuid asked = request.clientInstanceId();
        long nowMs = clock.monotonicMs();
        ClientInstance instance = instance(asked.isZero() ? newId() : asked, context, nowMs);
        if (!instance.mayAsk(nowMs)) {
            return new GetTelemetrySubscriptionsResponse()
                    .errorCode(ErrorCode.THROTTLING_QUOTA_EXCEEDED.code());
        }
        Subscriptions.Wanted wanted = instance.wanted();
        return new GetTelemetrySubscriptionsResponse()
                .clientInstanceId(instance.client.instanceId())
                .subscriptionId(wanted.id())
                .requestedMetrics(wanted.metrics())
                .acceptedCompressionTypes(CODECS)
                .pushIntervalMs(wanted.intervalMs())
                .telemetryMaxBytes(pushBytesMax)
                .deltaTemporality(true);
    }

    /// Decides whether a client may push now, and what it pushes.
    synchronized Admission admit(RequestContext context, PushTelemetryRequest request) {
        Uuid id = request.clientInstanceId();
        if (id.isZero() || id.equals(Uuid.METADATA_TOPIC)) {
            return new Admission(ErrorCode.INVALID_REQUEST, null, 0, List.of());
        }
        long nowMs = clock.monotonicMs();
        ClientInstance instance = instance(id, context, nowMs);
        ErrorCode error = judge(instance, request, nowMs);
        instance.answered(error);
        instance.terminating(request.terminating());
        Subscriptions.Wanted wanted = instance.wanted();
        return new Admission(error, instance.client, wanted.intervalMs(), wanted.metrics());
    }

    private ErrorCode judge(ClientInstance instance, PushTelemetryRequest request, long nowMs) {
        if (instance.isTerminating()) {
            return ErrorCode.INVALID_REQUEST;
        }
        if (!instance.mayPush(request.terminating(), nowMs)) {
            return ErrorCode.THROTTLING_QUOTA_EXCEEDED;
        }
        if (request.subscriptionId() != instance.wanted().id()) {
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

    /// Notes what came of metrics that were admitted.
    synchronized void exported(Uuid id, boolean taken, long nanos) {
        ClientInstance instance = instances.get(id);
        if (instance != null) {
            instance.exported(taken, nanos);
            instance.answered(taken ? ErrorCode.NONE : ErrorCode.INVALID_RECORD);
        }
    }

    private ClientInstance instance(Uuid id, RequestContext context, long nowMs) {
        sweep(nowMs);
        String connectionId = context.connection().id();
        ClientInstance instance = instances.get(id);
        if (instance == null || instance.isGone(nowMs)) {
            if (instances.size() >= INSTANCES_MAX && instance == null) {
                instances.remove(instances.keySet().iterator().next());
            }
            instance =
                    new ClientInstance(PushingClient.of(id, context), subscriptions, connectionId);
            instances.put(id, instance);
        }
        connections.replace(connectionId, id);
        instance.follow(subscriptions);
        instance.seen(connectionId, nowMs);
        return instance;
    }

    private void sweep(long nowMs) {
        if (nowMs - sweptAtMs >= SWEEP_MS) {
            sweptAtMs = nowMs;
            instances.values().removeIf(each -> each.isGone(nowMs));
        }
    }

    private Uuid newId() {
        Uuid id = ids.next();
        while (instances.containsKey(id)) {
            id = ids.next();
        }
        return id;
    }

    /// Notes a connection through which clients come.
    ///
    /// @return whether it is new here, so that its end must be told
    synchronized boolean connected(String connectionId) {
        return connections.putIfAbsent(connectionId, Uuid.ZERO) == null;
    }

    /// Forgets the client of a connection that has ended.
    ///
    /// @return who that was; null where it has come back through another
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
