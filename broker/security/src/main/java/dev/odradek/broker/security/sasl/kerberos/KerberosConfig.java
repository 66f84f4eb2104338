package dev.odradek.broker.security.sasl.kerberos;

import dev.odradek.base.disk.Disk;
import dev.odradek.broker.config.setting.InvalidSettingException;
import java.io.IOException;
import java.nio.file.Path;
import javax.security.auth.kerberos.KerberosPrincipal;

/// The file krb5.conf, which says where the KDCs are. The JDK looks for it, and takes one that it
/// cannot read for an empty one; then it would ask DNS for a realm.
final class KerberosConfig {
    private static final String PROPERTY = "java.security.krb5.conf";
    private static final String OF_JDK = "conf/security/krb5.conf";
    private static final String OF_SYSTEM = "/etc/krb5.conf";

    private KerberosConfig() {}

    /// What people find it by.
    static String file() {
        String own = System.getProperty(PROPERTY);
        return own == null ? OF_SYSTEM : own;
    }

    /// @throws InvalidSettingException when the process may not read it, or the system property
    ///   `java.security.krb5.conf` names none
    static void check(Disk disk) {
        String own = System.getProperty(PROPERTY);
        Path file = Path.of(file());
        if (own == null
                && (disk.exists(Path.of(System.getProperty("java.home"), OF_JDK))
                        || !disk.exists(file))) {
            return;
        }
        if (!disk.exists(file)) {
            throw new InvalidSettingException(
                    "There is no file "
                            + file
                            + ": correct the system property "
                            + PROPERTY
                            + " (in KAFKA_OPTS), which must name the configuration of Kerberos");
        }
        try {
            disk.read(file);
        } catch (IOException e) {
            throw new InvalidSettingException(
                    "The configuration of Kerberos cannot be read from "
                            + file
                            + ": let the user who starts this node read it ("
                            + e.getClass().getSimpleName()
                            + ")");
        }
    }

    /// The realm of principals that name none; empty where there is none.
    static String defaultRealm() {
        try {
            return new KerberosPrincipal("any", KerberosPrincipal.KRB_NT_PRINCIPAL).getRealm();
        } catch (IllegalArgumentException _) {
            // Kafka starts without one, too: only the rule DEFAULT needs it.
            return "";
        }
    }
}
