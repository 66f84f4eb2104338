package dev.odradek.broker.security.sasl;

import dev.odradek.base.text.LogText;
import dev.odradek.broker.security.sasl.mechanism.JaasEntry;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange;
import dev.odradek.broker.security.sasl.mechanism.ServerMechanism;
import dev.odradek.wire.Principal;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The server side of PLAIN. Users are defined by options of the JAAS entry, such as
/// `user_alice="alice-secret"`. Source: RFC 4616; Kafka 4.3.1 PlainSaslServer, whose error messages
/// clients see.
final class PlainServer implements ServerMechanism, ServerExchange {
    private static final String USER = "user_";

    /// The placeholder password of an unknown user. It is compared like any other password, and no
    /// client can send a value equal to it.
    private static final String UNKNOWN_USER_PASSWORD = "\0";

    private final Map<String, String> passwords = new HashMap<>();

    /// @param entries the JAAS entries; those of other login modules are ignored
    PlainServer(List<JaasEntry> entries) {
        for (JaasEntry entry : entries) {
            if (entry.module() == JaasEntry.Module.PLAIN) {
                entry.options()
                        .forEach((option, value) -> {
                            if (option.startsWith(USER)) {
                                passwords.putIfAbsent(option.substring(USER.length()), value);
                            }
                        });
            }
        }
    }

    @Override
    public ServerExchange begin() {
        return this;
    }

    /// @param token `[authorization id] NUL user NUL password`
    @Override
    public Outcome next(byte[] token) {
        String[] parts = new String(token, StandardCharsets.UTF_8).split("\0", 4);
        if (parts.length != 3) {
            return rejection("Invalid SASL/PLAIN response: expected 3 tokens, got " + parts.length);
        }
        String user = parts[1];
        if (user.isEmpty()) {
            return rejection("Authentication failed: username not specified");
        }
        if (parts[2].isEmpty()) {
            return rejection("Authentication failed: password not specified");
        }
        String expected = passwords.getOrDefault(user, UNKNOWN_USER_PASSWORD);
        if (!MessageDigest.isEqual(bytes(parts[2]), bytes(expected))) {
            return new Rejected(
                    "Authentication failed: Invalid username or password",
                    passwords.containsKey(user)
                            ? "invalid password for user " + LogText.quoted(user)
                            : "unknown user: the JAAS entry has no option user_"
                                    + LogText.quoted(user));
        }
        if (!parts[0].isEmpty() && !parts[0].equals(user)) {
            return rejection(
                    "Authentication failed: Client requested an authorization id that is different"
                            + " from username");
        }
        return new Accepted(new byte[0], new Principal("User", user), Accepted.NEVER);
    }

    private static Rejected rejection(String text) {
        return new Rejected(text, text);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
