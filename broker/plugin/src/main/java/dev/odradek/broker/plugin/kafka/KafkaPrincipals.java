package dev.odradek.broker.plugin.kafka;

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

    /// Rejects a class that was written before principals were forwarded to controllers, as Kafka
    /// does.
    static void check(PluginClass named, Class<?> type) {
        for (String method : new String[] {"serialize", "deserialize"}) {
            boolean isThere =
                    Arrays.stream(type.getMethods())
                            .anyMatch(each ->
                                    each.getName().equals(method)
                                            && !Modifier.isAbstract(each.getModifiers()));
            if (!isThere) {
                throw named.refusal(
                        "must implement" + " org.apache.kafka.common.security.auth.KafkaPrincipalSerde," + " but has no " + method + "() method, which brokers need to forward principals to" + " controllers");
            }
        }
    }

    /// Returns the principal to pass to plug-ins: the one from the custom principal builder if
    /// there is one, otherwise the built-in one.
    static KafkaPrincipal of(PrincipalBuilder.@Nullable Built built, Principal principal) {
        return built != null && built.own() instanceof KafkaPrincipal own
                ? own
                : new KafkaPrincipal(principal.type(), principal.name(), principal.isByToken());
    }

    static SecurityProtocol protocol(BrokerConfig config, String listener) {
        return SecurityProtocol.forName(config.listeners().protocol(listener).name());
    }

    @Override
    public Built build(ConnectionState connection) {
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
    public Built build(
            ConnectionState connection,
            String mechanism,
            @Nullable SaslServer login,
            Principal principal) {
        return build(
                connection.toString(),
                new SaslAuthenticationContext(
                        SaslServers.of(mechanism, login, principal),
                        protocol,
                        connection.clientAddress(),
                        connection.listener(),
                        Optional.ofNullable(connection.tls())),
                principal.isByToken());
    }

    /// @param isByToken whether the client authenticated with a delegation token, which a plug-in
    ///   cannot determine
    private Built build(String client, AuthenticationContext context, boolean isByToken) {
        return ask(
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
    public Built read(byte[] forwarded) {
        return ask(
                "deserialize()",
                "a forwarded request",
                builder -> built(builder, builder.deserialize(forwarded)));
    }

    private static Built built(KafkaPrincipalBuilder builder, @Nullable KafkaPrincipal principal) {
        if (principal == null) {
            throw new IllegalStateException("it returned null");
        }
        return new Built(
                new Principal(
                        principal.getPrincipalType(),
                        principal.getName(),
                        principal.tokenAuthenticated()),
                principal,
                builder.serialize(principal));
    }

    private Built ask(
            String method, String client, Function<KafkaPrincipalBuilder, Built> question) {
        try {
            return plugin.ask(question);
        } catch (RuntimeException | Error e) {
            plugin.failed(method, client + " is rejected", e);
            throw new RefusedException(plugin + " failed to build the client's principal");
        }
    }
}
