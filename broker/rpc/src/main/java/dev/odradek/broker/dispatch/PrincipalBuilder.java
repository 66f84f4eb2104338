package dev.odradek.broker.dispatch;

import dev.odradek.wire.Principal;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;

/// A plug-in that builds the principal of each client of a listener. It may block. If it fails, the
/// client is rejected.
public interface PrincipalBuilder {
    /// A principal built by the plug-in.
    ///
    /// @param pluginPrincipal the plug-in's own principal object, which is passed to other plug-ins
    /// @param serialized the serialized principal, for forwarding to other nodes
    @SuppressWarnings("ArrayRecordComponent") // Passed along, never compared.
    record CustomPrincipal(Principal principal, Object pluginPrincipal, byte[] serialized) {}

    /// Builds the principal from the client's address and, if it presented one, its certificate.
    ///
    /// @throws PrincipalRejectedException if the client is rejected
    CustomPrincipal build(ConnectionState connection);

    /// Builds the principal of a client that has authenticated with SASL.
    ///
    /// @param saslServer the mechanism's SASL server, or null if it has none
    /// @param principal the principal that the mechanism authenticated
    /// @throws PrincipalRejectedException if the client is rejected
    CustomPrincipal build(
            ConnectionState connection,
            String mechanism,
            @Nullable SaslServer saslServer,
            Principal principal);

    /// Deserializes the principal of a forwarded request.
    ///
    /// @throws PrincipalRejectedException if the bytes are not a valid principal
    CustomPrincipal deserialize(byte[] serialized);

    /// No principal could be built. If the plug-in was at fault, the cause has been logged.
    final class PrincipalRejectedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        /// @param message for the log
        public PrincipalRejectedException(String message) {
            super(message, null, false, false);
        }
    }
}
