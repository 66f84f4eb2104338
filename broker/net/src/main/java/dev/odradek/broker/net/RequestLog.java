package dev.odradek.broker.net;

import dev.odradek.base.text.LogNames;
import dev.odradek.broker.config.LoggableValue;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.OutgoingResponse;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.json.JsonText;
import dev.odradek.wire.json.MessageJson;
import dev.odradek.wire.message.AlterConfigsRequest;
import dev.odradek.wire.message.EnvelopeRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An entry of Kafka's request log. One line of JSON is written when the request completes, if the
/// logger is at DEBUG, or at INFO for a deprecated version. Passwords and other secrets are
/// omitted.
final class RequestLog {
    private static final Logger log = LoggerFactory.getLogger(LogNames.REQUESTS);
    private static final double MICROS_IN_MS = 1000;

    private final RequestContext context;
    private final String request;
    private String response = "\"\"";

    private RequestLog(RequestContext context, String request) {
        this.context = context;
        this.request = request;
    }

    static boolean isEnabled(MeteredRequest request) {
        return log.isInfoEnabled() && (log.isDebugEnabled() || request.isDeprecated());
    }

    /// Captures a request before its handler modifies it.
    ///
    /// @return null for an Envelope request, because the embedded request gets its own line with
    ///   secrets masked
    static @Nullable RequestLog begin(RequestContext context, Message request) {
        if (request instanceof EnvelopeRequest) {
            return null;
        }
        var json = new JsonText();
        var hidden = new ArrayList<Runnable>();
        maskSecrets(request, hidden);
        MessageJson.request(request, context.apiVersion(), json);
        hidden.forEach(Runnable::run);
        return new RequestLog(context, json.toString());
    }

    /// Masks the values of sensitive configs.
    ///
    /// @param restore receives the actions that restore the values
    private static void maskSecrets(Message request, List<Runnable> restore) {
        if (request instanceof AlterConfigsRequest alter) {
            for (var resource : alter.resources()) {
                for (var config : resource.configs()) {
                    String value = config.value();
                    config.value(LoggableValue.of(resource.resourceType(), config.name(), value));
                    restore.add(() -> config.value(value));
                }
            }
        } else if (request instanceof IncrementalAlterConfigsRequest alter) {
            for (var resource : alter.resources()) {
                for (var config : resource.configs()) {
                    String value = config.value();
                    config.value(LoggableValue.of(resource.resourceType(), config.name(), value));
                    restore.add(() -> config.value(value));
                }
            }
        }
    }

    void onResponse(OutgoingResponse encoded) {
        var json = new JsonText();
        MessageJson.response(encoded.body(), encoded.bodyVersion(), json);
        response = json.toString();
    }

    void write(MeteredRequest completed, long nowNanos) {
        JsonText line = line(completed, nowNanos);
        if (completed.isDeprecated()) {
            log.info("Completed request:{}", line);
        } else {
            log.debug("Completed request:{}", line);
        }
    }

    private JsonText line(MeteredRequest completed, long nowNanos) {
        ConnectionState connection = context.connection();
        var line = new JsonText().open().field("isForwarded", connection.isForwarded());
        line.name("requestHeader")
                .open()
                .field("requestApiKey", completed.api())
                .field("requestApiVersion", context.apiVersion())
                .field("correlationId", context.correlationId())
                .field("clientId", context.clientId())
                .field("requestApiKeyName", ApiKey.of(completed.api()));
        if (completed.isDeprecated()) {
            line.field("requestApiVersionDeprecated", true);
        }
        return line.close()
                .json("request", request)
                .json("response", response)
                .field("connection", connection.id())
                .field("totalTimeMs", ms(nowNanos - completed.receivedNanos()))
                .field("requestQueueTimeMs", ms(completed.queuedNanos()))
                .field("localTimeMs", ms(completed.localNanos()))
                .field("remoteTimeMs", ms(completed.remoteNanos()))
                .field("throttleTimeMs", completed.throttledMs())
                .field("responseQueueTimeMs", ms(completed.responseQueueNanos()))
                .field("sendTimeMs", ms(nowNanos - completed.writtenNanos()))
                .field("securityProtocol", protocol(connection))
                .field("principal", connection.principal())
                .field("listener", connection.listener())
                .name("clientInformation")
                .open()
                .field("softwareName", connection.software().name())
                .field("softwareVersion", connection.software().version())
                .close()
                .close();
    }

    private static String protocol(ConnectionState connection) {
        String transport = connection.tls() == null ? "PLAINTEXT" : "SSL";
        return connection.isSaslAuthenticated() ? "SASL_" + transport : transport;
    }

    /// Converts to milliseconds with microsecond precision, as Kafka does.
    private static double ms(long nanos) {
        return TimeUnit.NANOSECONDS.toMicros(nanos) / MICROS_IN_MS;
    }
}
