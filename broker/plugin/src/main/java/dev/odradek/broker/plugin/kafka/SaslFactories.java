package dev.odradek.broker.plugin.kafka;

import dev.odradek.broker.security.sasl.mechanism.KafkaClasses;
import java.security.Provider;
import java.security.Security;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslClientFactory;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import javax.security.sasl.SaslServerFactory;
import org.jspecify.annotations.Nullable;

/// Creates SASL servers and clients like [Sasl], but never from another class loader's copy of
/// Kafka's classes.
///
/// Kafka's security providers are registered once per JVM, and work only with callback handlers of
/// their own class loader. Another embedded node, or the application around it, may have registered
/// them first.
final class SaslFactories {
    private SaslFactories() {}

    /// @return null if no provider supports the mechanism
    static @Nullable SaslServer server(SaslComponents parts, String service, String host)
            throws SaslException {
        String mechanism = parts.mechanism();
        SaslServerFactory own = replacement(SaslServerFactory.class, mechanism);
        return own == null
                ? Sasl.createSaslServer(mechanism, service, host, parts.configs(), parts.handler())
                : own.createSaslServer(mechanism, service, host, parts.configs(), parts.handler());
    }

    /// @return null if no provider supports the mechanism
    static @Nullable SaslClient client(SaslComponents parts, String host) throws SaslException {
        String[] mechanisms = {parts.mechanism()};
        String user = parts.isKerberos() ? parts.principal() : null;
        String service = parts.login().serviceName();
        SaslClientFactory own = replacement(SaslClientFactory.class, parts.mechanism());
        return own == null
                ? Sasl.createSaslClient(
                        mechanisms, user, service, host, parts.configs(), parts.handler())
                : own.createSaslClient(
                        mechanisms, user, service, host, parts.configs(), parts.handler());
    }

    /// Returns this node's copy of the preferred factory if that is Kafka's and belongs to another
    /// class loader, and null otherwise.
    private static <F> @Nullable F replacement(Class<F> type, String mechanism)
            throws SaslException {
        Provider.Service preferred = preferred(type.getSimpleName(), mechanism);
        if (preferred == null) {
            return null;
        }
        Class<?> provider = preferred.getProvider().getClass();
        if (!KafkaClasses.PROVIDERS.contains(provider.getName())) {
            return null;
        }
        try {
            Class<? extends F> own = Class.forName(preferred.getClassName()).asSubclass(type);
            return Class.forName(provider.getName()) == provider
                    ? null
                    : own.getConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new SaslException("cannot create " + preferred.getClassName(), e);
        }
    }

    private static Provider.@Nullable Service preferred(String type, String mechanism) {
        for (Provider provider : Security.getProviders()) {
            Provider.Service service = provider.getService(type, mechanism);
            if (service != null) {
                return service;
            }
        }
        return null;
    }
}
