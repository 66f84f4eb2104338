package dev.odradek.broker.net.tls;

import static java.util.Collections.disjoint;

import dev.odradek.broker.security.tls.TlsCredentials;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Describes the handshakes for which BoringSSL accepts and rejects the same peers as the JDK's
/// engine. All other handshakes use the JDK. Immutable.
///
/// Netty can restrict BoringSSL's groups and its TLS 1.2 cipher suites, but neither its signature
/// schemes nor its TLS 1.3 suites. Numbers are IANA code points.
final class BoringSslProfile {
    private static final int TLS_1_2 = 0x0303;
    private static final int TLS_1_3 = 0x0304;

    private static final Map<Integer, String> TLS_1_3_SUITES =
            Map.of(
                    0x1301, "TLS_AES_128_GCM_SHA256",
                    0x1302, "TLS_AES_256_GCM_SHA384",
                    0x1303, "TLS_CHACHA20_POLY1305_SHA256");
    private static final Map<Integer, String> ECDSA_SUITES =
            Map.of(
                    0xc02b, "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
                    0xc02c, "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
                    0xcca9, "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256");
    private static final Map<Integer, String> RSA_SUITES =
            Map.of(
                    0xc02f, "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
                    0xc030, "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
                    0xcca8, "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");
    private static final Map<Integer, String> GROUPS =
            Map.of(29, "x25519", 23, "secp256r1", 24, "secp384r1", 25, "secp521r1");

    /// The signature schemes that the JDK can verify but BoringSSL cannot: those for P-521,
    /// Ed25519, Ed448 and RSASSA-PSS keys.
    private static final Set<Integer> JDK_ONLY_SCHEMES =
            Set.of(0x0603, 0x0807, 0x0808, 0x0809, 0x080a, 0x080b);

    private final ClientHello enabled;
    private final @Nullable BoringSslKey key;
    private final boolean verifiesPeers;
    private final List<Integer> groups;
    private final List<Integer> jdkOnlySchemes;

    /// The TLS 1.2 cipher suites to enable in BoringSSL; empty if all TLS 1.2 handshakes use the
    /// JDK's engine.
    private final List<Integer> tls12Suites;

    private BoringSslProfile(
            ClientHello enabled, @Nullable BoringSslKey key, boolean verifiesPeers) {
        this.enabled = enabled;
        this.key = key;
        this.verifiesPeers = verifiesPeers;
        this.groups = retain(enabled.groups(), GROUPS.keySet());
        this.jdkOnlySchemes = retain(enabled.signatureSchemes(), JDK_ONLY_SCHEMES);
        // In TLS 1.2 BoringSSL accepts handshake signatures with SHA-1, which the JDK disables. TLS
        // 1.2 therefore uses the JDK's engine whenever peer signatures are verified.
        this.tls12Suites =
                enabled.versions().contains(TLS_1_2) && !verifiesPeers
                        ? retain(enabled.cipherSuites(), suitesOf(key).keySet())
                        : List.of();
    }

    /// @param enabled the parameters that the JDK's engine enables in this role
    /// @param verifiesPeers whether peers present certificates, which is always true for a client
    /// @return null if every handshake must use the JDK
    static @Nullable BoringSslProfile of(
            TlsCredentials credentials, ClientHello enabled, boolean verifiesPeers) {
        List<List<X509Certificate>> chains = credentials.chains();
        // With several keys, the JDK's engine is used, because BoringSSL might select a different
        // key than the JDK.
        BoringSslKey key = chains.size() == 1 ? BoringSslKey.of(chains.getFirst()) : null;
        if (!chains.isEmpty() && (key == null || !credentials.hasExportableKeys())) {
            return null;
        }
        var profile = new BoringSslProfile(enabled, key, verifiesPeers);
        return profile.isUsable() ? profile : null;
    }

    private boolean isUsable() {
        boolean allSchemes = Arrays.stream(BoringSslKey.values()).allMatch(this::enablesAllSchemes);
        boolean anyVersion =
                hasTls13()
                        ? enabled.cipherSuites().containsAll(TLS_1_3_SUITES.keySet())
                        : !tls12Suites.isEmpty();
        return allSchemes && anyVersion && !groups.isEmpty();
    }

    private boolean enablesAllSchemes(BoringSslKey type) {
        List<Integer> inHandshakes = enabled.signatureSchemes();
        List<Integer> inCertificates = enabled.certificateSignatureSchemes();
        return inHandshakes.containsAll(type.schemes)
                && (tls12Suites.isEmpty() || inHandshakes.containsAll(type.legacySchemes))
                && inCertificates.containsAll(type.schemes)
                && inCertificates.containsAll(type.legacySchemes);
    }

    /// Whether BoringSSL should handle the server side for a client that sent `hello`.
    boolean serves(ClientHello hello) {
        if (key == null || disjoint(groups, hello.groups())) {
            return false;
        }
        // The type of a client's key is unknown until the engine has sent its CertificateRequest.
        // The schemes that the client lists are the only hint at what it can sign with.
        if (verifiesPeers && !disjoint(jdkOnlySchemes, hello.signatureSchemes())) {
            return false;
        }
        boolean acceptsKey = !disjoint(key.schemes, hello.signatureSchemes());
        if (hasTls13() && hello.versions().contains(TLS_1_3)) {
            return acceptsKey && !disjoint(TLS_1_3_SUITES.keySet(), hello.cipherSuites());
        }
        return hello.versions().contains(TLS_1_2)
                && !disjoint(tls12Suites, hello.cipherSuites())
                && (acceptsKey || !disjoint(key.legacySchemes, hello.signatureSchemes()))
                && (key.curve == null
                        || (groups.contains(key.curve) && hello.groups().contains(key.curve)));
    }

    /// The versions to enable, by their JDK names.
    List<String> protocols() {
        List<String> protocols = new ArrayList<>();
        if (!tls12Suites.isEmpty()) {
            protocols.add("TLSv1.2");
        }
        if (hasTls13()) {
            protocols.add("TLSv1.3");
        }
        return protocols;
    }

    /// The cipher suites to enable, by their JDK names and in the JDK's order.
    List<String> cipherSuites() {
        List<String> suites = new ArrayList<>(names(enabled.cipherSuites(), TLS_1_3_SUITES));
        suites.addAll(names(tls12Suites, suitesOf(key)));
        return suites;
    }

    /// The named groups to enable, by their JDK names and in the JDK's order.
    List<String> groups() {
        return names(groups, GROUPS);
    }

    /// The schemes that peers' certificates may be signed with.
    List<Integer> certificateSignatureSchemes() {
        return enabled.certificateSignatureSchemes();
    }

    private boolean hasTls13() {
        return enabled.versions().contains(TLS_1_3);
    }

    private static Map<Integer, String> suitesOf(@Nullable BoringSslKey key) {
        return key == BoringSslKey.RSA ? RSA_SUITES : ECDSA_SUITES;
    }

    private static List<Integer> retain(List<Integer> values, Set<Integer> wanted) {
        return values.stream().filter(wanted::contains).toList();
    }

    private static List<String> names(List<Integer> values, Map<Integer, String> names) {
        return values.stream().map(names::get).filter(Objects::nonNull).toList();
    }
}
