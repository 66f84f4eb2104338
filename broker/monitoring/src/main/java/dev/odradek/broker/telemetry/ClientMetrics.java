package dev.odradek.broker.telemetry;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.measure.Meter;
import dev.odradek.base.text.LogText;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.metadata.MetadataPublisher;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.compress.BoundedDecompressor;
import dev.odradek.wire.compress.CodecUnavailableException;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.compress.DecompressionLimitException;
import dev.odradek.wire.compress.MalformedCompressionException;
import dev.odradek.wire.message.GetTelemetrySubscriptionsRequest;
import dev.odradek.wire.message.GetTelemetrySubscriptionsResponse;
import dev.odradek.wire.message.PushTelemetryRequest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Manages the metrics that clients push to this broker: subscriptions, receiver plug-ins and the
/// latest values. May be called on any thread unless stated otherwise.
public final class ClientMetrics implements MetadataPublisher.Subscriber {
    private static final RateLimitedLog failures =
            RateLimitedLog.forFailures(LoggerFactory.getLogger(ClientMetrics.class));

    private final Clock clock;
    private final int pushBytesMax;
    private final Supplier<@Nullable ReceiverPlugins> receivers;
    private final ClientInstances instances;
    private final LatestValues values;

    /// The counters of one client since it first appeared. Source: the `client-metrics` group of
    /// Kafka's broker metrics.
    ///
    /// @param throttled requests that arrived too early
    /// @param exports pushes that were accepted, and that all plug-ins received
    /// @param exportErrors pushes that could not be decoded, or on which a plug-in failed
    /// @param exportMs the total time spent on accepted pushes
    /// @param exportMsMax the longest time spent on one push
    public record Counts(
            Uuid clientInstanceId,
            long throttled,
            long exports,
            long exportErrors,
            long exportMs,
            long exportMsMax) {}

    /// @param pushBytesMax the size limit of one push, before and after decompression
    /// @param valueBytesMax the approximate memory limit for the latest values
    /// @param receivers returns null while no plug-in receives client metrics
    public ClientMetrics(
            Clock clock,
            RandomGenerator random,
            int pushBytesMax,
            long valueBytesMax,
            Supplier<@Nullable ReceiverPlugins> receivers) {
        this.clock = clock;
        this.pushBytesMax = pushBytesMax;
        this.receivers = receivers;
        this.instances = new ClientInstances(clock, random, pushBytesMax);
        this.values = new LatestValues(clock, valueBytesMax);
    }

    @Override
    public void onImage(ImageDelta delta, ClusterImage image) {
        if (delta.configs().keySet().stream()
                .anyMatch(each -> each.type() == ConfigResource.Type.CLIENT_METRICS)) {
            instances.subscriptions(Subscriptions.of(image));
        }
    }

    /// Returns a client's subscription. Called on the event loop of its connection.
    public GetTelemetrySubscriptionsResponse getSubscriptions(
            RequestContext context, GetTelemetrySubscriptionsRequest request) {
        trackConnection(context.connection());
        return instances.getSubscriptions(context, request);
    }

    /// Decides whether a client may push. Called on the event loop of its connection. If the push
    /// is admitted, the caller passes any metrics in it to [#export].
    public PushAdmission admit(RequestContext context, PushTelemetryRequest request) {
        trackConnection(context.connection());
        return instances.admit(context, request);
    }

    private void trackConnection(ConnectionState connection) {
        if (instances.connected(connection.id())) {
            connection.whenClosed(() -> {
                Uuid instanceId = instances.disconnected(connection.id());
                if (instanceId != null) {
                    values.onClientLeft(instanceId);
                }
            });
        }
    }

    /// Exports the metrics of an admitted push. May block, because plug-ins do.
    ///
    /// @return INVALID_RECORD if the metrics cannot be decoded, after which clients stop pushing;
    ///   TELEMETRY_TOO_LARGE if they exceed the limit once decompressed. The failure of a plug-in
    ///   is not the client's, and is only logged and counted
    public ErrorCode export(
            RequestContext context, PushTelemetryRequest request, PushAdmission admission) {
        long fromNanos = clock.nanoTime();
        ExportOutcome outcome = tryExport(context, request, admission);
        instances.recordExport(request.clientInstanceId(), outcome, clock.nanoTime() - fromNanos);
        return outcome.error();
    }

    private ExportOutcome tryExport(
            RequestContext context, PushTelemetryRequest request, PushAdmission admission) {
        byte[] metrics;
        try {
            metrics = decompressed(request);
        } catch (DecompressionLimitException e) {
            logDecodeFailure(context, e);
            return ExportOutcome.TOO_LARGE;
        } catch (MalformedCompressionException | CodecUnavailableException e) {
            logDecodeFailure(context, e);
            return ExportOutcome.MALFORMED;
        }
        var push =
                new Push(
                        context,
                        request.clientInstanceId(),
                        request.terminating(),
                        admission.intervalMs(),
                        metrics);
        ReceiverPlugins plugins = receivers.get();
        boolean isReceived = plugins == null || plugins.export(push);
        try {
            store(push, admission);
        } catch (MalformedMetricsException e) {
            // The payload is an error only if there is no plug-in, because a plug-in may understand
            // other formats.
            if (plugins == null) {
                logDecodeFailure(context, e);
                return ExportOutcome.MALFORMED;
            }
        }
        return isReceived ? ExportOutcome.EXPORTED : ExportOutcome.PLUGIN_FAILED;
    }

    /// Stores the pushed values. Only metrics that a subscription requests are kept, because any
    /// client may push without authorization.
    private void store(Push push, PushAdmission admission) {
        List<MetricsReader.Point> points =
                MetricsReader.read(push.metrics()).stream()
                        .filter(point -> admission.isRequested(point.name()))
                        .toList();
        PushingClient client = admission.client();
        if (client != null) {
            values.put(client, points, ClientInstance.expiryMs(push.intervalMs()));
            if (push.terminating()) {
                values.onClientLeft(client.instanceId());
            }
        }
    }

    private static void logDecodeFailure(RequestContext context, RuntimeException cause) {
        failures.error(
                RateLimitedLog.failureKey("reading pushed metrics", cause),
                () ->
                        "Failed to decode metrics pushed by client "
                                + LogText.quoted(context.clientId())
                                + " at "
                                + context.connection()
                                + ": "
                                + LogText.line(String.valueOf(cause.getMessage())));
    }

    private byte[] decompressed(PushTelemetryRequest request) {
        byte[] pushed = request.metrics();
        Compression compression = Compression.of(request.compressionType());
        if (compression == null || compression == Compression.NONE) {
            return pushed;
        }
        ByteBuf target = Unpooled.buffer();
        try (BoundedDecompressor stream =
                BoundedDecompressor.open(
                        compression,
                        Unpooled.wrappedBuffer(pushed),
                        0,
                        pushed.length,
                        pushBytesMax)) {
            stream.drainTo(target);
        }
        return ByteBufUtil.getBytes(target);
    }

    /// Visits the latest value of each metric of each client that has pushed recently.
    public void forEach(Consumer<ClientMetric> visitor) {
        values.forEach(visitor);
    }

    /// The number of tracked clients, as in Kafka's `instance-count`.
    public int instanceCount() {
        return instances.count();
    }

    /// The pushes with an unknown subscription ID since startup, as in Kafka's
    /// `unknown-subscription-request-count`.
    public Meter unknownSubscriptionRequests() {
        return instances.unknownSubscriptions();
    }

    /// The counters of each tracked client.
    List<Counts> counts() {
        return instances.counts();
    }
}
