package dev.odradek.broker.net.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import javax.net.ssl.X509ExtendedTrustManager;

/// Rejects certificates that are signed with a scheme that the JVM disables. The JDK's trust
/// manager queries the engine for the enabled schemes, but Netty's engine reports a fixed list.
final class SignatureCheckingTrustManager extends ForwardingTrustManager {
    /// The signature algorithms in Netty's fixed list that [BoringSslProfile] does not require to
    /// be enabled, with their IANA code points.
    private static final Map<String, Integer> OPTIONAL_SCHEMES =
            Map.of(
                    "SHA1withRSA", 0x0201,
                    "SHA1withECDSA", 0x0203,
                    "SHA224withRSA", 0x0301,
                    "SHA224withECDSA", 0x0303,
                    "SHA512withECDSA", 0x0603);

    private final List<Integer> enabledSchemes;

    SignatureCheckingTrustManager(X509ExtendedTrustManager trust, List<Integer> enabledSchemes) {
        super(trust);
        this.enabledSchemes = enabledSchemes;
    }

    @Override
    void check(X509Certificate[] chain, Validation validation) throws CertificateException {
        validation.run();
        for (X509Certificate certificate : chain) {
            Integer scheme = OPTIONAL_SCHEMES.get(certificate.getSigAlgName());
            if (scheme == null || enabledSchemes.contains(scheme)) {
                continue;
            }
            if (List.of(getAcceptedIssuers()).contains(certificate)) {
                return; // The signature of a trust anchor is never verified.
            }
            throw new CertificateException(
                    "the certificate of "
                            + certificate.getSubjectX500Principal().getName()
                            + " is signed with "
                            + certificate.getSigAlgName()
                            + ", which this JVM disables");
        }
    }
}
