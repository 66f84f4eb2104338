package dev.odradek.broker.net;

import dev.odradek.base.measure.KeyedMetrics;
import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.Metrics;
import dev.odradek.broker.net.RequestMeters.KindView;
import dev.odradek.broker.net.RequestMeters.Value;
import dev.odradek.wire.Api;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/// Registers a node's request metrics under the names of Kafka's `RequestMetrics`.
public final class RequestGauges {
    private static final String TYPE = "kafka.network:type=RequestMetrics,name=";
    private static final double UNSCALED = 1;
    private static final double MICROS_IN_MS = 1000;

    private RequestGauges() {}

    /// @param listeners the listener types that the node has
    public static void add(Metrics metrics, RequestMeters requests, Set<Api.Listener> listeners) {
        List<KindView> kinds = requests.all(listeners);
        for (Value value : Value.values()) {
            var histograms = new HashMap<String, Supplier<Metric>>();
            double unit = value == Value.REQUEST_BYTES ? UNSCALED : MICROS_IN_MS;
            kinds.forEach(kind -> histograms.put(kind.name(), () -> kind.histogram(value, unit)));
            metrics.addAll(TYPE + name(value) + ",request=*", new KeyedMetrics(histograms));
        }
        metrics.addAll(
                TYPE + "RequestsPerSec,request=*,version=*",
                visitor ->
                        kinds.forEach(kind ->
                                kind.requests((version, meter) ->
                                        visitor.metric(
                                                meter, kind.name(), String.valueOf(version)))));
        metrics.addAll(
                TYPE
                        + "DeprecatedRequestsPerSec,request=*,version=*,"
                        + "clientSoftwareName=*,clientSoftwareVersion=*",
                visitor -> kinds.forEach(kind -> kind.deprecatedRequests(visitor)));
        metrics.addAll(
                TYPE + "ErrorsPerSec,request=*,error=*",
                visitor ->
                        kinds.forEach(kind ->
                                kind.errors((error, meter) ->
                                        visitor.metric(meter, kind.name(), error.name()))));
    }

    private static String name(Value value) {
        return switch (value) {
            case REQUEST_BYTES -> "RequestBytes";
            case REQUEST_QUEUE_TIME -> "RequestQueueTimeMs";
            case LOCAL_TIME -> "LocalTimeMs";
            case REMOTE_TIME -> "RemoteTimeMs";
            case THROTTLE_TIME -> "ThrottleTimeMs";
            case RESPONSE_QUEUE_TIME -> "ResponseQueueTimeMs";
            case RESPONSE_SEND_TIME -> "ResponseSendTimeMs";
            case TOTAL_TIME -> "TotalTimeMs";
        };
    }
}
