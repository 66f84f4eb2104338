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

/// GSSAPI: the client shows a ticket that a KDC gave it for this node. Source: RFC 4752; Kafka
/// 4.3.1 SaslServerAuthenticator. Clients have their whole names here: `alice@REALM`.
///
/// @param principal whose tickets are taken: `service/host@REALM` or `service@REALM`
/// @param subjects supplies the Subject with the keys; null where the native library finds them
record GssapiServer(Supplier<@Nullable Subject> subjects, String principal)
        implements ServerMechanism {
    @Override
    public ServerExchange begin() {
        return new Exchange();
    }

    /// The key tab is read each time, since it may have changed.
    @Override
    public boolean blocks() {
        return true;
    }

    /// ```
    /// client: ticket                      server: proof that it can read it
    /// client: nothing                     server: security layers it offers: none
    /// client: none, and as whom it acts   server: nothing
    /// ```
    private final class Exchange implements ServerExchange {
        private @Nullable SaslServer server;

        @Override
        public Verdict next(byte[] token) {
            try {
                SaslServer current = server == null ? create() : server;
                server = current;
                byte[] answer = current.evaluateResponse(token);
                return current.isComplete()
                        ? new Accepted(
                                answer,
                                new Principal("User", current.getAuthorizationID()),
                                Accepted.NEVER)
                        : new Challenge(answer == null ? new byte[0] : answer);
            } catch (SaslException | CompletionException e) {
                return new Refused(null, LogText.line(KerberosFault.ofTicket(e)));
            } catch (RuntimeException e) {
                // The JDK reads what anybody may send, and does not foresee all of it.
                return new Refused(
                        null, "the token is none of GSSAPI: " + LogText.line(e.toString()));
            }
        }

        @Override
        public @Nullable SaslServer login() {
            return server;
        }

        @Override
        public void dispose() {
            if (server != null) {
                try {
                    server.dispose();
                } catch (SaslException _) {
                    // The connection has ended, and nobody needs the context any more.
                }
            }
        }
    }

    /// The service of `principal`, followed by its host if it has one.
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
                                GssapiServer::answer));
    }

    /// A client is who its ticket says, whomever it asks to be taken for.
    private static void answer(Callback[] callbacks) throws UnsupportedCallbackException {
        for (Callback callback : callbacks) {
            if (!(callback instanceof AuthorizeCallback authorize)) {
                throw new UnsupportedCallbackException(callback);
            }
            authorize.setAuthorized(true);
            authorize.setAuthorizedID(authorize.getAuthenticationID());
        }
    }
}
