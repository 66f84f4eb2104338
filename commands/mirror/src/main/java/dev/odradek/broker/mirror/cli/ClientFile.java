package dev.odradek.broker.mirror.cli;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.config.ClientSecurity;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.table.Settings;
import dev.odradek.broker.net.ClientNetwork;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// The Kafka client properties of one cluster.
///
/// @param settings with the variables of config providers resolved
record ClientFile(Path path, Map<String, String> settings) {
    private static final Pattern SECURITY_SETTING = Pattern.compile("(ssl|sasl)\\..*");
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{[^}:]+:[^}]*}");

    /// Ignores empty entries, as after a trailing comma.
    ///
    /// @throws InvalidSettingException if there is no server, or an address is invalid
    List<PeerAddress> bootstrap() {
        return ClientNetwork.addresses(
                "bootstrap.servers", settings.getOrDefault("bootstrap.servers", ""));
    }

    /// Returns the likely mistakes that would otherwise show only as a failed connection. They name
    /// no value, because it may be a secret.
    List<String> warnings() {
        var warnings = new ArrayList<String>();
        if (ClientSecurity.lacksProtocol(settings)) {
            warnings.add(
                    path
                            + " does not set security.protocol, so its TLS and SASL settings are ignored");
        }
        settings.forEach((name, value) -> {
            if (!SECURITY_SETTING.matcher(name).matches()) {
                return;
            }
            if (!name.equals("sasl.mechanism") && Settings.find(Scope.BROKER, name) == null) {
                warnings.add(
                        "%s sets %s, which Kafka's Java client does not know. Check its spelling"
                                .formatted(path, name));
            } else if (VARIABLE.matcher(value).find()) {
                warnings.add(
                        "%s has an unresolved variable in %s. Check config.providers, and the variable's path and key"
                                .formatted(path, name));
            }
        });
        return warnings;
    }
}
