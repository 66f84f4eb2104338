package dev.odradek.broker.telemetry;

import dev.odradek.base.net.IpAddresses;
import dev.odradek.base.text.BoundedRegexMatcher;
import dev.odradek.broker.config.ClientMetricsConfig;
import dev.odradek.broker.dispatch.ClientSoftware;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.wire.codec.Uuid;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The identity of a client that pushes metrics or requests a subscription. Clients choose most of
/// these values, so long strings are truncated.
///
/// @param instanceId identifies the client; new with each client start
/// @param clientId at most 1024 characters
/// @param software name and version, at most 1024 characters each
/// @param port the client's port; 0 if unknown
public record PushingClient(
        Uuid instanceId, String clientId, ClientSoftware software, String address, int port) {
    private static final int TEXT_CHARS_MAX = 1024;

    static PushingClient of(Uuid instanceId, RequestContext request) {
        ClientSoftware software = request.connection().software();
        return new PushingClient(
                instanceId,
                truncate(request.clientId()),
                new ClientSoftware(truncate(software.name()), truncate(software.version())),
                request.clientAddress().getHostAddress(),
                request.connection().clientPort());
    }

    private static String truncate(String text) {
        return text.length() > TEXT_CHARS_MAX ? text.substring(0, TEXT_CHARS_MAX) : text;
    }

    /// Whether this client satisfies all match patterns. A pattern that exceeds its evaluation
    /// limit does not match.
    boolean matches(Map<String, Pattern> match) {
        var matcher = new BoundedRegexMatcher();
        for (Map.Entry<String, Pattern> condition : match.entrySet()) {
            try {
                if (!matches(condition.getKey(), condition.getValue(), matcher)) {
                    return false;
                }
            } catch (BoundedRegexMatcher.BudgetExceededException _) {
                return false;
            }
        }
        return true;
    }

    private boolean matches(String name, Pattern pattern, BoundedRegexMatcher matcher) {
        String attribute = attribute(name);
        return (attribute != null && matcher.matches(pattern, attribute))
                || (name.equals(ClientMetricsConfig.CLIENT_SOURCE_ADDRESS)
                        && matchesOtherSpelling(pattern, matcher));
    }

    /// Kafka applies the pattern only to the JDK's spelling of the address, which never has `::`. A
    /// pattern that is an address, or is written for the compressed form, would match no client.
    private boolean matchesOtherSpelling(Pattern pattern, BoundedRegexMatcher matcher) {
        String text = pattern.pattern();
        return IpAddresses.parse(address) instanceof InetAddress own
                && (own.equals(IpAddresses.parseComplete(text))
                        || (text.contains("::")
                                && matcher.matches(pattern, NetUtil.toAddressString(own))));
    }

    private @Nullable String attribute(String name) {
        return switch (name) {
            case ClientMetricsConfig.CLIENT_INSTANCE_ID -> instanceId.toString();
            case ClientMetricsConfig.CLIENT_ID -> clientId;
            case ClientMetricsConfig.CLIENT_SOFTWARE_NAME -> software.name();
            case ClientMetricsConfig.CLIENT_SOFTWARE_VERSION -> software.version();
            case ClientMetricsConfig.CLIENT_SOURCE_ADDRESS -> address;
            case ClientMetricsConfig.CLIENT_SOURCE_PORT -> Integer.toString(port);
            default -> null;
        };
    }
}
