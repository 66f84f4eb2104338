package dev.odradek.broker.plugin.kafka;

import dev.odradek.base.text.Sha256;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.PrincipalBuilder;
import dev.odradek.broker.plugin.PluginClass;
import dev.odradek.wire.Principal;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.SSLSession;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.auth.PlaintextAuthenticationContext;
import org.apache.kafka.common.security.auth.SaslAuthenticationContext;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.auth.SslAuthenticationContext;
import org.jspecify.annotations.Nullable;

/// Builds the principals of one listener's clients with a custom principal builder. Source: Kafka
/// 4.3.1 ChannelBuilders, EnvelopeUtils, KafkaConfig.
record KafkaPrincipals(Plugin<KafkaPrincipalBuilder> plugin, SecurityProtocol protocol)
        implements PrincipalBuilder {

    /// Rejects a principal builder that does not implement `serialize` and `deserialize`, as Kafka
    /// does. Older builders lack these methods, which are needed to forward principals to
    /// controllers.
    static void check(PluginClass pluginClass, Class<?> type) {
        for (String method : new String[] {"serialize", "deserialize"}) {
            boolean isImplemented =
                    Arrays.stream(type.getMethods())
                            .anyMatch(each ->
                                    each.getName().equals(method)
                                            && !Modifier.isAbstract(each.getModifiers()));
            if (!isImplemented) {
                throw pluginClass.invalid(
                        "must implement"
                                + " org.apache.kafka.common.security.auth.KafkaPrincipalSerde,"
                                + " but has no "
                                + method
                                + "() method, which brokers need to forward principals to"
                                + " controllers");
            }
        }
    }

    /// Returns the principal to pass to plug-ins: the one from the custom principal builder if
    /// there is one, otherwise the built-in one.
    static KafkaPrincipal of(
            PrincipalBuilder.@Nullable CustomPrincipal built, Principal principal) {
        return built != null && built.pluginPrincipal() instanceof KafkaPrincipal own
                ? own
                : new KafkaPrincipal(principal.type(), principal.name(), principal.isByToken());
    }

    static SecurityProtocol protocol(BrokerConfig config, String listener) {
        return SecurityProtocol.forName(config.listeners().protocol(listener).name());
    }

    @Override
    public CustomPrincipal build(ConnectionState connection) {
        SSLSession session = connection.tls();
        return build(
                connection.toString(),
                session == null
                        ? new PlaintextAuthenticationContext(
                                connection.clientAddress(), connection.listener())
                        : new SslAuthenticationContext(
                                session, connection.clientAddress(), connection.listener()),
                false);
    }

    @Override
    public CustomPrincipal build(
            ConnectionState connection,
            String mechanism,
            @Nullable SaslServer saslServer,
            Principal principal) {
        return build(
                connection.toString(),
                new SaslAuthenticationContext(
                        SaslServers.of(mechanism, saslServer, principal),
                        protocol,
                        connection.clientAddress(),
                        connection.listener(),
                        Optional.ofNullable(connection.tls())),
                principal.isByToken());
    }

    /// @param isByToken whether the client authenticated with a delegation token, which a plug-in
    ///   cannot determine
    private CustomPrincipal build(String client, AuthenticationContext context, boolean isByToken) {
        return call(
                "build()",
                client,
                builder -> {
                    KafkaPrincipal principal = builder.build(context);
                    if (isByToken && principal != null) {
                        principal.tokenAuthenticated(true);
                    }
                    return built(builder, principal);
                });
    }

    @Override
    public CustomPrincipal deserialize(byte[] forwarded) {
        return call(
                "deserialize()",
                "a forwarded request",
                builder -> built(builder, builder.deserialize(forwarded)));
    }

    private static CustomPrincipal built(
            KafkaPrincipalBuilder builder, @Nullable KafkaPrincipal principal) {
        if (principal == null) {
            throw new IllegalStateException("it returned null");
        }
        byte[] serialized = builder.serialize(principal);
        return new CustomPrincipal(
                new Principal(
                        principal.getPrincipalType(),
                        principal.getName(),
                        principal.tokenAuthenticated(),
                        fingerprint(serialized)),
                principal,
                serialized);
    }

    /// A builder for a single node may serialize nothing, because nothing is forwarded.
    private static String fingerprint(byte @Nullable [] serialized) {
        return serialized == null ? "" : Sha256.hex(serialized);
    }

    private CustomPrincipal call(
            String method,
            String client,
            Function<KafkaPrincipalBuilder, CustomPrincipal> invocation) {
        try {
            return plugin.call(invocation);
        } catch (RuntimeException | Error e) {
            plugin.logFailure(method, client + " is rejected", e);
            throw new PrincipalRejectedException(
                    plugin + " failed to build the client's principal");
        }
    }
}
