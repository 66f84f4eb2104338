package dev.odradek.broker.console.registry;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Password;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.SchemaRegistrySettings;
import dev.odradek.broker.security.tls.ExternalTlsSocketFactory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// The truststore and keystore for the registry, read on first use.
///
/// Thread-safe.
final class RegistryTls {
    private static final List<Setting<?>> SETTINGS =
            List.of(
                    SchemaRegistrySettings.SSL_TRUSTSTORE_TYPE,
                    SchemaRegistrySettings.SSL_TRUSTSTORE_LOCATION,
                    SchemaRegistrySettings.SSL_TRUSTSTORE_PASSWORD,
                    SchemaRegistrySettings.SSL_KEYSTORE_TYPE,
                    SchemaRegistrySettings.SSL_KEYSTORE_LOCATION,
                    SchemaRegistrySettings.SSL_KEYSTORE_PASSWORD,
                    SchemaRegistrySettings.SSL_KEY_PASSWORD);

    private final BrokerConfig config;
    private final Disk disk;
    private final Clock clock;
    private volatile @Nullable SSLSocketFactory sockets;

    RegistryTls(BrokerConfig config, Disk disk, Clock clock) {
        this.config = config;
        this.disk = disk;
        this.clock = clock;
    }

    /// @throws InvalidSettingException if a store cannot be read
    SSLSocketFactory sockets() {
        SSLSocketFactory current = sockets;
        if (current == null) {
            current =
                    ExternalTlsSocketFactory.of(
                            config, "schema.registry", options(), disk, clock.wallMs());
            sockets = current;
        }
        return current;
    }

    /// Has the stores read again on their next use, so that renewed certificates need no restart.
    void reload() {
        sockets = null;
    }

    private Map<String, String> options() {
        var options = new HashMap<String, String>();
        for (Setting<?> setting : SETTINGS) {
            Object value = config.get(setting);
            if (value != null) {
                options.put(
                        setting.name().substring(SchemaRegistrySettings.PREFIX.length()),
                        value instanceof Password(String secret) ? secret : value.toString());
            }
        }
        return options;
    }
}
