package dev.odradek.broker.access;

import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.security.sasl.BearerLogin;
import dev.odradek.broker.security.sasl.PasswordLogin;
import dev.odradek.wire.Principal;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The requirements of one Kafka listener, which an HTTP request must meet to be treated as a
/// client of that listener.
///
/// @param encryption supplies the current requirement, because `ssl.client.auth` can be updated
///   dynamically
/// @param sharesTls whether the HTTP port uses this listener's TLS settings, so that a completed
///   handshake has passed its checks
/// @param passwords the listener's PLAIN and SCRAM mechanisms
/// @param bearer the listener's OAUTHBEARER mechanism, if it has one
/// @param principalResolver returns the principal of a client that does not use SASL, or null to
///   reject the client; may block. Null on a SASL listener
public record ListenerPolicy(
        String name,
        boolean isInterBroker,
        Supplier<Encryption> encryption,
        boolean sharesTls,
        List<PasswordLogin> passwords,
        @Nullable BearerLogin bearer,
        @Nullable Function<ConnectionState, @Nullable Principal> principalResolver) {

    /// TLS requirements, from the weakest to the strongest.
    public enum Encryption {
        NONE,
        TLS,
        /// A custom SSL engine factory, which may apply arbitrary checks to a client.
        CUSTOM_TLS,
        CLIENT_CERTIFICATE
    }

    /// Whether clients need no credentials.
    public boolean allowsAnonymous() {
        return principalResolver != null && encryption.get() != Encryption.CLIENT_CERTIFICATE;
    }
}
