package dev.odradek.broker.security.sasl.kerberos;

import dev.odradek.base.text.LogText;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange;
import dev.odradek.broker.security.sasl.mechanism.ServerMechanism;
import dev.odradek.wire.Principal;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;

/// The server side of GSSAPI: the client presents a service ticket for this node. Principals
/// returned here are full names, such as `alice@REALM`. Source: RFC 4752; Kafka 4.3.1
/// SaslServerAuthenticator.
///
/// @param principal the service principal whose tickets are accepted: `service/host@REALM` or
///   `service@REALM`
/// @param subjects supplies the Subject with the keys, or null if the native library supplies them
record GssapiServer(Supplier<@Nullable Subject> subjects, String principal)
        implements ServerMechanism {
    @Override
    public ServerExchange begin() {
        return new Exchange();
    }

    /// Returns true, because each authentication reads the keytab file, which may have changed.
    @Override
    public boolean blocks() {
        return true;
    }

    /// The messages of one exchange:
    ///
    /// ```
    /// client: ticket                        server: proof that it decrypted the ticket
    /// client: empty                         server: offered security layers (none)
    /// client: no layer, authorization ID    server: empty
    /// ```
    private final class Exchange implements ServerExchange {
        private @Nullable SaslServer server;

        @Override
        public Outcome next(byte[] token) {
            try {
                SaslServer current = server == null ? create() : server;
                server = current;
                byte[] response = current.evaluateResponse(token);
                return current.isComplete()
                        ? new Accepted(
                                response,
                                new Principal("User", current.getAuthorizationID()),
                                Accepted.NEVER)
                        : new Challenge(response == null ? new byte[0] : response);
            } catch (SaslException | CompletionException e) {
                return new Rejected(null, LogText.line(KerberosErrors.describeTicketFailure(e)));
            } catch (RuntimeException e) {
                // The JDK parses untrusted input here, and throws unchecked exceptions for some of
                // it.
                return new Rejected(null, "invalid GSSAPI token: " + LogText.line(e.toString()));
            }
        }

        @Override
        public @Nullable SaslServer saslServer() {
            return server;
        }

        @Override
        public void dispose() {
            if (server != null) {
                try {
                    server.dispose();
                } catch (SaslException _) {
                    // The connection is closed and the context is no longer needed.
                }
            }
        }
    }

    /// Returns the service name of `principal`, followed by its host if it has one.
    static String[] serviceAndHost(String principal) {
        return principal.replaceFirst("@.*", "").split("/", 2);
    }

    private SaslServer create() {
        String[] serviceAndHost = serviceAndHost(principal);
        return Subject.callAs(
                subjects.get(),
                () ->
                        Sasl.createSaslServer(
                                GssapiSetup.MECHANISM,
                                serviceAndHost[0],
                                serviceAndHost.length > 1 ? serviceAndHost[1] : null,
                                Map.of(),
                                GssapiServer::respond));
    }

    /// The client's identity is taken from its ticket. A requested authorization ID is ignored.
    private static void respond(Callback[] callbacks) throws UnsupportedCallbackException {
        for (Callback callback : callbacks) {
            if (!(callback instanceof AuthorizeCallback authorize)) {
                throw new UnsupportedCallbackException(callback);
            }
            authorize.setAuthorized(true);
            authorize.setAuthorizedID(authorize.getAuthenticationID());
        }
    }
}
