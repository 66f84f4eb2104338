package dev.odradek.broker.security.tls;

import dev.odradek.broker.config.setting.InvalidSettingException;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.Key;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.time.Instant;
import java.util.Collections;
import org.jspecify.annotations.Nullable;

/// Checks that a keystore holds a private key with a matching, currently valid certificate.
final class KeyChecks {
    private KeyChecks() {}

    /// Checks the keys of a keystore.
    ///
    /// @return whether all private keys can be exported; keys in a hardware token cannot
    /// @throws InvalidSettingException if no key is usable
    static boolean check(TlsSettings settings, StoreReader.Keys keys, long nowMs)
            throws GeneralSecurityException {
        boolean exportable = true;
        boolean anyUsable = false;
        String problem = "it contains no private key with a certificate";
        for (String alias : Collections.list(keys.store().aliases())) {
            Key key =
                    keys.store().isKeyEntry(alias)
                            ? keys.store().getKey(alias, keys.password())
                            : null;
            if (key instanceof PrivateKey own
                    && keys.store().getCertificate(alias) instanceof X509Certificate certificate) {
                exportable &= own.getEncoded() != null;
                String found = problem(own, certificate, nowMs);
                anyUsable |= found == null;
                problem = found == null ? problem : found;
            }
        }
        if (!anyUsable) {
            throw settings.invalid(keys.source(), problem);
        }
        return exportable;
    }

    private static @Nullable String problem(PrivateKey key, X509Certificate certificate, long nowMs)
            throws GeneralSecurityException {
        String subject = "the certificate of " + certificate.getSubjectX500Principal().getName();
        Instant now = Instant.ofEpochMilli(nowMs);
        if (now.isAfter(certificate.getNotAfter().toInstant())) {
            return subject
                    + " expired at "
                    + certificate.getNotAfter().toInstant()
                    + ": replace it";
        }
        if (now.isBefore(certificate.getNotBefore().toInstant())) {
            return subject
                    + " is not valid before "
                    + certificate.getNotBefore().toInstant()
                    + ": check the certificate and this machine's clock";
        }
        return isPair(key, certificate.getPublicKey())
                ? null
                : subject
                        + " does not match the private key: provide a matching key and"
                        + " certificate";
    }

    private static boolean isPair(PrivateKey key, PublicKey certified)
            throws GeneralSecurityException {
        if (key instanceof RSAKey own) {
            return certified instanceof RSAKey other && own.getModulus().equals(other.getModulus());
        }
        String algorithm =
                switch (key.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    case "EdDSA" -> "EdDSA";
                    default -> null;
                };
        if (algorithm == null) {
            return true;
        }
        byte[] text = {1, 2, 3};
        Signature signer = Signature.getInstance(algorithm);
        signer.initSign(key);
        signer.update(text);
        byte[] signature = signer.sign();
        // Verification needs a second instance, because the first is now bound to the provider of
        // the private key.
        Signature verifier = Signature.getInstance(algorithm);
        try {
            verifier.initVerify(certified);
            verifier.update(text);
            return verifier.verify(signature);
        } catch (InvalidKeyException | SignatureException _) {
            return false; // The public key has a different type or size.
        }
    }
}
