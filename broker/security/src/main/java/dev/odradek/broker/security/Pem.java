package dev.odradek.broker.security;

import dev.odradek.broker.config.setting.Password;
import dev.odradek.broker.config.setting.Setting;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.jspecify.annotations.Nullable;

/// Certificates and private keys as text, in files or in a value of the properties, where an entry
/// may be one long line:
///
/// ```
/// anything -----BEGIN label----- [name: value]* base64 -----END label----- anything
/// ```
///
/// Source: RFC 7468, RFC 5958.
public final class Pem {
    private static final Pattern ENTRY =
            Pattern.compile("-+BEGIN ([^-]+)-+(.*?)-+END [^-]+-+", Pattern.DOTALL);
    private static final Pattern HEADER = Pattern.compile("(?m)^.*:.*$");
    private static final String CERTIFICATE = "CERTIFICATE";
    private static final String PRIVATE_KEY = "PRIVATE KEY";
    private static final List<String> KEY_ALGORITHMS =
            List.of("RSA", "EC", "DSA", "EdDSA", "RSASSA-PSS");

    /// The name that EncryptedPrivateKeyInfo gives to all of PKCS #5 version 2.
    private static final String PBES2 = "PBES2";

    private Pem() {}

    private record Entry(String label, byte[] content) {}

    /// The certificates in `text`, in its order.
    ///
    /// @throws CertificateException when one cannot be read or there is none, with the reason for
    ///   people
    public static List<Certificate> certificates(String text) throws CertificateException {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        List<Certificate> certificates = new ArrayList<>();
        for (Entry entry : entries(text, CERTIFICATE)) {
            try {
                certificates.add(
                        factory.generateCertificate(new ByteArrayInputStream(entry.content())));
            } catch (CertificateException _) {
                throw new CertificateException(
                        "certificate " + (certificates.size() + 1) + " in it is damaged");
            }
        }
        if (certificates.isEmpty()) {
            throw new CertificateException("it has no BEGIN CERTIFICATE");
        }
        return certificates;
    }

    /// The one private key in `text`, in PKCS #8. Its content counts, whatever its label says.
    ///
    /// @param password of an encrypted key
    /// @param passwordSetting that has the password, for people
    /// @throws GeneralSecurityException when it cannot be read, with the reason for people
    public static PrivateKey privateKey(
            String text, @Nullable Password password, Setting<?> passwordSetting)
            throws GeneralSecurityException {
        List<Entry> keys = entries(text, PRIVATE_KEY);
        if (keys.size() != 1) {
            throw new InvalidKeySpecException(
                    keys.isEmpty()
                            ? "it has no BEGIN PRIVATE KEY"
                            : "it has " + keys.size() + " private keys, and must have one");
        }
        Entry key = keys.getFirst();
        EncryptedPrivateKeyInfo encrypted = encrypted(key.content());
        if (encrypted == null) {
            return decoded(new PKCS8EncodedKeySpec(key.content()), key.label());
        }
        if (password == null) {
            throw new InvalidKeySpecException(
                    "its private key is encrypted: set " + passwordSetting);
        }
        return decoded(decrypted(encrypted, password, passwordSetting), PRIVATE_KEY);
    }

    /// Null if `content` is not an encrypted key.
    private static @Nullable EncryptedPrivateKeyInfo encrypted(byte[] content) {
        try {
            return new EncryptedPrivateKeyInfo(content);
        } catch (IOException _) {
            return null;
        }
    }

    private static List<Entry> entries(String text, String kind) {
        List<Entry> entries = new ArrayList<>();
        Matcher matcher = ENTRY.matcher(text);
        while (matcher.find()) {
            String label = matcher.group(1).trim();
            if (label.endsWith(kind)) {
                String base64 = HEADER.matcher(matcher.group(2)).replaceAll("");
                entries.add(new Entry(label, decoded(base64)));
            }
        }
        return entries;
    }

    /// Nothing for what is no base64, which then is no certificate and no key either.
    private static byte[] decoded(String base64) {
        try {
            return Base64.getMimeDecoder().decode(base64);
        } catch (IllegalArgumentException _) {
            return new byte[0];
        }
    }

    private static PKCS8EncodedKeySpec decrypted(
            EncryptedPrivateKeyInfo info, Password password, Setting<?> passwordSetting)
            throws GeneralSecurityException {
        AlgorithmParameters parameters = info.getAlgParameters();
        // The parameters of version 2 name themselves as the JDK's ciphers are named.
        String algorithm =
                parameters != null && info.getAlgName().equals(PBES2)
                        ? parameters.toString()
                        : info.getAlgName();
        try {
            Cipher cipher = Cipher.getInstance(algorithm);
            cipher.init(
                    Cipher.DECRYPT_MODE,
                    SecretKeyFactory.getInstance(algorithm)
                            .generateSecret(new PBEKeySpec(password.secret().toCharArray())),
                    parameters);
            return info.getKeySpec(cipher);
        } catch (GeneralSecurityException _) {
            throw new InvalidKeySpecException(
                    "its private key cannot be decrypted ("
                            + algorithm
                            + "): check "
                            + passwordSetting);
        }
    }

    private static PrivateKey decoded(PKCS8EncodedKeySpec spec, String label)
            throws GeneralSecurityException {
        for (String algorithm : KEY_ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(spec);
            } catch (InvalidKeySpecException _) {
                // A key of another algorithm.
            }
        }
        if (!label.equals(PRIVATE_KEY) && !label.equals("ENCRYPTED " + PRIVATE_KEY)) {
            throw new InvalidKeySpecException(
                    "its key is a BEGIN "
                            + label
                            + ", and must be in PKCS #8: openssl pkcs8 -topk8 converts it");
        }
        throw new InvalidKeySpecException(
                "its private key is damaged, or none of " + String.join(", ", KEY_ALGORITHMS));
    }
}
