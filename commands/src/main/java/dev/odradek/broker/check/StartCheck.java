package dev.odradek.broker.check;

import dev.odradek.broker.check.Finding.Area;
import dev.odradek.broker.check.Finding.Kind;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.RegistryListener;
import dev.odradek.broker.config.SecurityProtocol;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.table.NetworkSettings;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.config.table.RegistrySettings;
import dev.odradek.broker.config.table.SslSettings;
import dev.odradek.broker.net.NodeTls;
import dev.odradek.broker.node.StartFailedException;
import dev.odradek.broker.plugin.PluginGuard;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Finds all reasons why a [Rehearsal] fails. A start ends at its first failure, so the parts that
/// fail are replaced by harmless ones, and it is rehearsed again:
///
/// 1. On a scratch directory and without security, removing each plug-in that fails.
/// 2. On a scratch directory, with the security of one listener at a time.
/// 3. On the node's directories, with everything that has worked.
final class StartCheck {
    private final Rehearsal rehearsal;
    private final Findings findings;
    private CheckedSettings settings;

    StartCheck(CheckedSettings settings, Rehearsal rehearsal, Findings findings) {
        this.settings = settings;
        this.rehearsal = rehearsal;
        this.findings = findings;
    }

    /// Returns the settings without the plug-ins that were skipped or have failed.
    BrokerConfig config() {
        return settings.config();
    }

    /// @return the result with all settings but those of skipped plug-ins
    Rehearsal.Result check() {
        Rehearsal.Result first = rehearsal.run(settings.values());
        // A skipped plug-in is no reason to take the rest of the configuration apart.
        while (first.failure() instanceof PluginGuard.SkippedException skipped
                && settings.without(message(skipped)) instanceof CheckedSettings rest) {
            var _ = report(first);
            settings = rest;
            first = rehearsal.run(settings.values());
        }
        Map<String, String> working = report(first) ? null : workingSettings();
        if (working != null) {
            var _ = report(rehearsal.run(working));
        }
        return first;
    }

    /// Checks the plug-ins and the security of a node whose directories cannot be used.
    void checkWithoutDirectories() {
        var _ = workingSettings();
    }

    /// Returns the settings with which a node starts on a scratch directory, or null if there are
    /// none.
    private @Nullable Map<String, String> workingSettings() {
        if (!removeFailingPlugins()) {
            String message = "The rest of the startup, because the last failure prevents it";
            // If that failure was only a skipped plug-in, the check must still not pass.
            findings.add(
                    findings.hasProblem(Area.SETTINGS) ? Kind.UNCHECKED : Kind.PROBLEM,
                    Area.SETTINGS,
                    message);
            return null;
        }
        BrokerConfig config = settings.config();
        Map<String, SecurityProtocol> secure = new TreeMap<>(config.listeners().protocols());
        secure.values().removeIf(SecurityProtocol.PLAINTEXT::equals);
        if (secure.isEmpty() || succeedsWith(secure)) {
            return settings.values();
        }
        secure.forEach((listener, protocol) -> {
            // SASL is set up first, so its failure hides one of TLS.
            if (!succeedsWith(Map.of(listener, protocol))
                    && protocol == SecurityProtocol.SASL_SSL) {
                Map<String, String> tls = securedBy(Map.of(listener, SecurityProtocol.SSL));
                // Without a listener's prefix, this setting does not apply to SASL listeners.
                tls.remove(SslSettings.SSL_CLIENT_AUTH.name());
                var _ = report(rehearsal.runOnScratchDirectory(tls));
            }
        });
        return securedBy(Map.of());
    }

    private boolean removeFailingPlugins() {
        while (true) {
            Rehearsal.Result result = rehearsal.runOnScratchDirectory(securedBy(Map.of()));
            var _ = report(result);
            if (result.failure() == null) {
                return true;
            }
            CheckedSettings rest = settings.without(message(result.failure()));
            if (rest == null || rest.hasSubstituteLayout() != settings.hasSubstituteLayout()) {
                return false;
            }
            settings = rest;
        }
    }

    private boolean succeedsWith(Map<String, SecurityProtocol> secure) {
        return report(rehearsal.runOnScratchDirectory(securedBy(secure)));
    }

    /// Returns the settings in which all but the given listeners use PLAINTEXT.
    private Map<String, String> securedBy(Map<String, SecurityProtocol> secure) {
        BrokerConfig config = settings.config();
        var values = new HashMap<>(settings.values());
        values.put(
                NetworkSettings.LISTENER_SECURITY_PROTOCOL_MAP.name(),
                config.listeners().protocols().keySet().stream()
                        .map(name ->
                                name + ":" + secure.getOrDefault(name, SecurityProtocol.PLAINTEXT))
                        .collect(Collectors.joining(",")));
        String https = NodeTls.httpListener(config);
        if (https == null || !secure.containsKey(https)) {
            values.remove(OwnSettings.HTTP_TLS_LISTENER.name());
            if (RegistryListener.isHttps(config)) {
                values.remove(RegistrySettings.LISTENER.name());
            }
        }
        return values;
    }

    /// @return whether the rehearsal succeeded
    private boolean report(Rehearsal.Result result) {
        result.warnings().forEach(warning -> findings.warning(Area.SETTINGS, warning));
        Throwable failure = result.failure();
        if (failure == null) {
            return true;
        }
        String message = message(failure);
        if (failure instanceof PluginGuard.SkippedException) {
            findings.unchecked(Area.SETTINGS, message);
        } else if (!settings.isConsequence(message) || !findings.hasProblem(Area.SETTINGS)) {
            boolean isSetting =
                    failure instanceof InvalidSettingException
                            || failure instanceof StartFailedException;
            findings.problem(isSetting ? Area.SETTINGS : Area.STORAGE, message);
        }
        return false;
    }

    private static String message(Throwable failure) {
        return failure instanceof PluginGuard.SkippedException
                ? String.valueOf(failure.getMessage())
                : Findings.describe(failure);
    }
}
