package dev.odradek.broker.net.tls;

import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The key types that BoringSSL both signs and verifies with, and their IANA code points.
@SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable
enum BoringSslKey {
    RSA(Set.of(0x0804, 0x0805, 0x0806), Set.of(0x0401, 0x0501, 0x0601), null),
    P_256(Set.of(0x0403), Set.of(), 23),
    P_384(Set.of(0x0503), Set.of(), 24);

    private static final int RSA_BITS_MIN = 2048;
    private static final int RSA_BITS_MAX = 8192;
    private static final int RSA_EXPONENT_BITS_MAX = 32;
    private static final int DIGITAL_SIGNATURE = 0;
    private static final Pattern CERTIFICATE_SIGNATURE = Pattern.compile("SHA\\d+with(RSA|ECDSA)");

    /// Signature schemes of TLS 1.2 and 1.3.
    final Set<Integer> schemes;

    /// Signature schemes of TLS 1.2 only.
    final Set<Integer> legacySchemes;

    /// The named group of an EC key.
    final @Nullable Integer curve;

    BoringSslKey(Set<Integer> schemes, Set<Integer> legacySchemes, @Nullable Integer curve) {
        this.schemes = schemes;
        this.legacySchemes = legacySchemes;
        this.curve = curve;
    }

    /// Returns the type of the key that `chain` certifies, or null if a BoringSSL peer might reject
    /// the chain.
    static @Nullable BoringSslKey of(List<X509Certificate> chain) {
        X509Certificate leaf = chain.getFirst();
        boolean[] usage = leaf.getKeyUsage();
        if ((usage != null && !usage[DIGITAL_SIGNATURE])
                || !chain.stream()
                        .map(X509Certificate::getSigAlgName)
                        .allMatch(CERTIFICATE_SIGNATURE.asMatchPredicate())) {
            return null;
        }
        return switch (leaf.getPublicKey()) {
            case RSAPublicKey key when key.getAlgorithm().equals("RSA") && isSupported(key) -> RSA;
            case ECPublicKey key when isOnCurve(key, "secp256r1") -> P_256;
            case ECPublicKey key when isOnCurve(key, "secp384r1") -> P_384;
            default -> null;
        };
    }

    private static boolean isOnCurve(ECPublicKey key, String curve) {
        try {
            var parameters = AlgorithmParameters.getInstance("EC");
            parameters.init(new ECGenParameterSpec(curve));
            ECParameterSpec named = parameters.getParameterSpec(ECParameterSpec.class);
            return named.getCurve().equals(key.getParams().getCurve());
        } catch (GeneralSecurityException _) {
            return false; // This JVM lacks the curve.
        }
    }

    private static boolean isSupported(RSAPublicKey key) {
        int bits = key.getModulus().bitLength();
        return bits >= RSA_BITS_MIN
                && bits <= RSA_BITS_MAX
                && key.getPublicExponent().bitLength() <= RSA_EXPONENT_BITS_MAX;
    }
}
