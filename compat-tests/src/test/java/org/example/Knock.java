package org.example;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.Provider;
import java.util.Map;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.spi.LoginModule;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslClientFactory;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import javax.security.sasl.SaslServerFactory;

/// A custom SASL mechanism: the client sends `knock`, the server asks for a name, and any name is
/// accepted.
public final class Knock extends Provider {
    private static final long serialVersionUID = 1;
    private static final String NAME = "KNOCK";

    /// Registers the client and server factories of the mechanism.
    public Knock() {
        super("House", "1", "the mechanism " + NAME);
        var _ = put("SaslServerFactory." + NAME, Doors.class.getName());
        var _ = put("SaslClientFactory." + NAME, Doors.class.getName());
    }

    /// A login module that takes the name from its `user` option.
    public static class Module implements LoginModule {
        @Override
        public void initialize(
                Subject subject,
                CallbackHandler handler,
                Map<String, ?> shared,
                Map<String, ?> options) {
            var _ = subject.getPublicCredentials().add(options.get("user"));
        }

        @Override
        public boolean login() {
            return true;
        }

        @Override
        public boolean commit() {
            return true;
        }

        @Override
        public boolean abort() {
            return false;
        }

        @Override
        public boolean logout() {
            return true;
        }
    }

    /// Creates the SASL clients and servers.
    public static class Doors implements SaslServerFactory, SaslClientFactory {
        @Override
        public SaslServer createSaslServer(
                String mechanism,
                String protocol,
                String server,
                Map<String, ?> properties,
                CallbackHandler handler) {
            return new Inside();
        }

        @Override
        public SaslClient createSaslClient(
                String[] mechanisms,
                String authorizationId,
                String protocol,
                String server,
                Map<String, ?> properties,
                CallbackHandler handler) {
            return new Outside(handler);
        }

        @Override
        public String[] getMechanismNames(Map<String, ?> properties) {
            return new String[] {NAME};
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static final class Inside implements SaslServer {
        private boolean hasKnocked;
        private String name = "";

        @Override
        public String getMechanismName() {
            return NAME;
        }

        @Override
        public byte[] evaluateResponse(byte[] response) throws SaslException {
            String text = new String(response, StandardCharsets.UTF_8);
            if (hasKnocked) {
                name = text;
                return new byte[0];
            }
            if (!text.equals("knock")) {
                throw new SaslException("Expected the initial response 'knock'");
            }
            hasKnocked = true;
            return bytes("who is there?");
        }

        @Override
        public boolean isComplete() {
            return !name.isEmpty();
        }

        @Override
        public String getAuthorizationID() {
            return name;
        }

        @Override
        public byte[] unwrap(byte[] incoming, int offset, int length) {
            throw new IllegalStateException();
        }

        @Override
        public byte[] wrap(byte[] outgoing, int offset, int length) {
            throw new IllegalStateException();
        }

        @Override
        public Object getNegotiatedProperty(String property) {
            return null;
        }

        @Override
        public void dispose() {}
    }

    private static final class Outside implements SaslClient {
        private final CallbackHandler handler;
        private boolean hasKnocked;
        private boolean isComplete;

        Outside(CallbackHandler handler) {
            this.handler = handler;
        }

        @Override
        public String getMechanismName() {
            return NAME;
        }

        @Override
        public boolean hasInitialResponse() {
            return true;
        }

        @Override
        public byte[] evaluateChallenge(byte[] challenge) throws SaslException {
            if (!hasKnocked) {
                hasKnocked = true;
                return bytes("knock");
            }
            var name = new NameCallback("name");
            try {
                handler.handle(new Callback[] {name});
            } catch (IOException | UnsupportedCallbackException e) {
                throw new SaslException("Failed to get the user name", e);
            }
            isComplete = true;
            return bytes(name.getName());
        }

        @Override
        public boolean isComplete() {
            return isComplete;
        }

        @Override
        public byte[] unwrap(byte[] incoming, int offset, int length) {
            throw new IllegalStateException();
        }

        @Override
        public byte[] wrap(byte[] outgoing, int offset, int length) {
            throw new IllegalStateException();
        }

        @Override
        public Object getNegotiatedProperty(String property) {
            return null;
        }

        @Override
        public void dispose() {}
    }
}
