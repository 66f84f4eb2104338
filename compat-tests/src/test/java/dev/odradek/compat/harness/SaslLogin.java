package dev.odradek.compat.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/// SASL credentials of a client.
///
/// @param mechanism PLAIN or a SCRAM mechanism
/// @param isToken whether the user is the ID of a delegation token and the password is its HMAC
public record SaslLogin(String mechanism, String user, String password, boolean isToken) {
    private static final String MODULES = "org.apache.kafka.common.security.";

    public SaslLogin(String mechanism, String user, String password) {
        this(mechanism, user, password, false);
    }

    /// Returns a copy with a wrong password.
    public SaslLogin wrong() {
        return new SaslLogin(mechanism, user, password + "-not", isToken);
    }

    /// The settings of a Java client.
    public Map<String, String> settings() {
        return Map.of(
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                mechanism,
                "sasl.jaas.config",
                jaas(
                        isToken
                                ? Map.of(
                                        "username", user, "password", password, "tokenauth", "true")
                                : Map.of("username", user, "password", password)));
    }

    /// Writes [#settings] to a file for a tool's `--command-config`.
    public String file(Path folder) {
        String name = "%s-%s-%x".formatted(mechanism, user, password.hashCode());
        Path file = folder.resolve("login-" + name + ".properties");
        try {
            Files.write(
                    file,
                    settings().entrySet().stream()
                            .map(entry -> entry.getKey() + "=" + entry.getValue())
                            .toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return file.toString();
    }

    /// Returns the equivalent kcat arguments.
    public List<String> kcat() {
        var arguments = new ArrayList<String>();
        Map.of(
                        "security.protocol", "SASL_PLAINTEXT",
                        "sasl.mechanisms", mechanism,
                        "sasl.username", user,
                        "sasl.password", password)
                .forEach((name, value) -> arguments.addAll(List.of("-X", name + "=" + value)));
        return arguments;
    }

    /// A JAAS entry of the mechanism with these options.
    public String jaas(Map<String, String> options) {
        String module =
                mechanism.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
        return MODULES
                + module
                + " required"
                + options.entrySet().stream()
                        .map(option -> " " + option.getKey() + "=\"" + option.getValue() + "\"")
                        .collect(Collectors.joining())
                + ";";
    }

    /// Returns the name of the broker setting that holds the JAAS entry for a listener.
    public String setting(String listener) {
        return "listener.name."
                + listener.toLowerCase(Locale.ROOT)
                + "."
                + mechanism.toLowerCase(Locale.ROOT)
                + ".sasl.jaas.config";
    }

    /// Returns the arguments of `kafka-storage.sh format` that add the SCRAM user.
    public List<String> addScram() {
        return List.of("--add-scram", mechanism + "=[name=" + user + ",password=" + password + "]");
    }
}
