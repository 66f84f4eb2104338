package dev.odradek.broker.security.sasl.kerberos;

import dev.odradek.base.disk.Disk;
import dev.odradek.broker.config.setting.InvalidSettingException;
import java.io.IOException;
import java.nio.file.Path;
import javax.security.auth.kerberos.KerberosPrincipal;

/// Checks that krb5.conf, which lists the KDCs, is readable. Without this check, the JDK would
/// treat an unreadable file as empty and query DNS for the realm.
final class KerberosConfig {
    private static final String PROPERTY = "java.security.krb5.conf";
    private static final String JDK_PATH = "conf/security/krb5.conf";
    private static final String SYSTEM_PATH = "/etc/krb5.conf";

    private KerberosConfig() {}

    /// Returns the path of the file, for use in messages.
    static String file() {
        String configured = System.getProperty(PROPERTY);
        return configured == null ? SYSTEM_PATH : configured;
    }

    /// @throws InvalidSettingException if the file is not readable, or the system property
    ///   `java.security.krb5.conf` names a file that does not exist
    static void check(Disk disk) {
        String configured = System.getProperty(PROPERTY);
        Path file = Path.of(file());
        if (configured == null
                && (disk.exists(Path.of(System.getProperty("java.home"), JDK_PATH))
                        || !disk.exists(file))) {
            return;
        }
        if (!disk.exists(file)) {
            throw new InvalidSettingException(
                    "The Kerberos configuration file "
                            + file
                            + " does not exist: correct the system property "
                            + PROPERTY
                            + " (in KAFKA_OPTS)");
        }
        try {
            disk.read(file);
        } catch (IOException e) {
            throw new InvalidSettingException(
                    "Failed to read the Kerberos configuration file "
                            + file
                            + ": make it readable by the user that runs this node ("
                            + e.getClass().getSimpleName()
                            + ")");
        }
    }

    /// Returns the default realm, or an empty string if none is configured.
    static String defaultRealm() {
        try {
            return new KerberosPrincipal("any", KerberosPrincipal.KRB_NT_PRINCIPAL).getRealm();
        } catch (IllegalArgumentException _) {
            // Kafka also starts without a default realm. Only the DEFAULT rule needs one.
            return "";
        }
    }
}
