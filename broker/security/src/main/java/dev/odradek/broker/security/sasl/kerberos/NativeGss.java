package dev.odradek.broker.security.sasl.kerberos;

import dev.odradek.base.text.LogText;
import javax.security.auth.Subject;
import org.ietf.jgss.GSSCredential;
import org.ietf.jgss.GSSException;
import org.ietf.jgss.GSSManager;
import org.ietf.jgss.GSSName;
import org.ietf.jgss.Oid;
import org.jspecify.annotations.Nullable;

/// The operating system's GSS library, to which the JDK delegates Kerberos with
/// `-Dsun.security.jgss.native=true`.
///
/// The library cannot use the keys and tickets of a JAAS login. It reads its own keytab and ticket
/// cache, which the JDK allows only for code that runs without a Subject. However, if the library
/// cannot be loaded, the JDK silently uses its own implementation, which needs the Subject. To find
/// out which implementation is in use, this class tries to acquire a credential once.
final class NativeGss {
    /// The OID of the Kerberos V5 GSS-API mechanism. Source: RFC 1964.
    private static final String KERBEROS_V5 = "1.2.840.113554.1.2.2";

    private NativeGss() {}

    static boolean isEnabled() {
        return Boolean.getBoolean("sun.security.jgss.native");
    }

    /// Checks whether `subject` can accept tickets for `principal`.
    ///
    /// @param subject null to check without a Subject
    /// @return null if tickets can be accepted, otherwise the reason for the failure
    static @Nullable String acceptorFailure(@Nullable Subject subject, String principal) {
        String[] parts = GssapiServer.serviceAndHost(principal);
        String service = parts.length > 1 ? String.join("@", parts) : null;
        return Subject.callAs(subject, () -> failure(service, GSSCredential.ACCEPT_ONLY));
    }

    /// Whether `subject` can authenticate to other nodes.
    static boolean canInitiate(Subject subject) {
        return Subject.callAs(subject, () -> failure(null, GSSCredential.INITIATE_ONLY) == null);
    }

    /// @param service `service@host`, or null for the default principal
    private static @Nullable String failure(@Nullable String service, int usage) {
        try {
            var manager = GSSManager.getInstance();
            var mechanism = new Oid(KERBEROS_V5);
            GSSName name =
                    service == null
                            ? null
                            : manager.createName(service, GSSName.NT_HOSTBASED_SERVICE, mechanism);
            manager.createCredential(name, GSSCredential.INDEFINITE_LIFETIME, mechanism, usage)
                    .dispose();
            return null;
        } catch (GSSException e) {
            return LogText.line(String.valueOf(e.getMessage()));
        }
    }
}
