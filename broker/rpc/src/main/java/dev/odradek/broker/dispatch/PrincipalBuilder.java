package dev.odradek.broker.dispatch;

import dev.odradek.wire.Principal;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;

/// A class of the user's that names whoever connects to a listener. It may block. Where it fails,
/// the client does not come in.
public interface PrincipalBuilder {
    /// Whom it found.
    ///
    /// @param own the object that it made, for other classes of the user's
    /// @param forwarded the same as bytes, for other nodes
    @SuppressWarnings("ArrayRecordComponent") // handed over, never compared
    record Built(Principal principal, Object own, byte[] forwarded) {}

    /// Names a client by its address, and by its certificate where it has shown one.
    ///
    /// @throws RefusedException when the client must not come in
    Built build(ConnectionState connection);

    /// Names a client that has logged in.
    ///
    /// @param login the mechanism's own object; null where it has none
    /// @param principal whom the mechanism has found
    /// @throws RefusedException when the client must not come in
    Built build(
            ConnectionState connection,
            String mechanism,
            @Nullable SaslServer login,
            Principal principal);

    /// Reads whom another node speaks for.
    ///
    /// @throws RefusedException when the bytes are no principal
    Built read(byte[] forwarded);

    /// Nobody is named; the log knows why if that is a fault of the class.
    final class RefusedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        /// @param message for the log
        public RefusedException(String message) {
            super(message, null, false, false);
        }
    }
}
