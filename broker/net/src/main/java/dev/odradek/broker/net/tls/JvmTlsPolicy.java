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

/// Determines the versions, cipher suites, groups and signature schemes that the JDK's engine
/// enables.
///
/// No API reports the effect of `jdk.tls.disabledAlgorithms` on groups and schemes, and its rules
/// change between JDK updates. The ClientHello of the JDK's own engine lists exactly what remains
/// enabled.
final class JvmTlsPolicy {
    private static final Set<String> PROPERTY_PREFIXES = Set.of("jdk.tls.", "jsse.");

    /// The JSSE system properties that do not rule out BoringSSL, because their effect is visible
    /// in a ClientHello or they concern features that BoringSSL lacks.
    private static final Set<String> KNOWN_PROPERTIES =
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

    /// Whether [#enabledBy] reflects the JVM's entire TLS configuration. It does not if other
    /// security providers take precedence, as in FIPS mode, or if other JSSE system properties are
    /// set.
    static boolean isFullyKnown() {
        return Security.getProviders()[0].getName().equals("SUN")
                && System.getProperties().stringPropertyNames().stream()
                        .filter(name -> PROPERTY_PREFIXES.stream().anyMatch(name::startsWith))
                        .allMatch(KNOWN_PROPERTIES::contains);
    }

    /// Returns what an engine with these parameters enables, in order of preference.
    ///
    /// @return null if the JDK cannot offer these parameters as a client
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
