package dev.odradek.broker.net.tls;

import dev.odradek.broker.security.tls.JdkEngines;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.security.Security;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/// Finds the versions, cipher suites, groups and signature schemes that the JDK's engine enables.
///
/// No API reports the effect of `jdk.tls.disabledAlgorithms` on groups and schemes, and its rules
/// change between JDK updates. The ClientHello of the JDK's own engine lists exactly what is left.
final class JvmTlsPolicy {
    private static final Set<String> PROPERTY_PREFIXES = Set.of("jdk.tls.", "jsse.");

    /// System properties that show in a ClientHello, or concern features that BoringSSL lacks.
    private static final Set<String> UNDERSTOOD_PROPERTIES =
            Set.of(
                    "jdk.tls.namedGroups",
                    "jdk.tls.client.protocols",
                    "jdk.tls.server.protocols",
                    "jdk.tls.server.SignatureSchemes",
                    "jdk.tls.acknowledgeCloseNotify",
                    "jdk.tls.ephemeralDHKeySize",
                    "jdk.tls.rejectClientInitiatedRenegotiation",
                    "jsse.enableFFDHE");

    private JvmTlsPolicy() {}

    /// Whether [#enabledBy] covers all that the JVM is configured to do. It does not with other
    /// security providers in front, as in FIPS mode, or with other JSSE system properties.
    static boolean isUnderstood() {
        return Security.getProviders()[0].getName().equals("SUN")
                && System.getProperties().stringPropertyNames().stream()
                        .filter(name -> PROPERTY_PREFIXES.stream().anyMatch(name::startsWith))
                        .allMatch(UNDERSTOOD_PROPERTIES::contains);
    }

    /// What an engine with these parameters enables, in order of preference.
    ///
    /// @return null if the JDK cannot offer them as a client
    static @Nullable ClientHello enabledBy(SSLParameters parameters, JdkEngines engines) {
        SSLEngine probe = engines.client("", -1);
        probe.setSSLParameters(parameters);
        var record = ByteBuffer.allocate(probe.getSession().getPacketBufferSize());
        try {
            probe.wrap(ByteBuffer.allocate(0), record);
        } catch (SSLException _) {
            return null; // The JDK's engine then reports the cause to each peer.
        }
        return ClientHello.parse(Unpooled.wrappedBuffer(record.flip()));
    }
}
