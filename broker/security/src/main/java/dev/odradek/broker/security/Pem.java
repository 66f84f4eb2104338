package dev.odradek.broker.security;

import dev.odradek.broker.config.setting.Password;
import dev.odradek.broker.config.setting.Setting;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Security;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.jspecify.annotations.Nullable;

/// Parses PEM certificates and private keys, from a file or from a config value, where an entry may
/// be one long line:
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

    /// The key algorithms that are tried first, in the upper case of [Security#getAlgorithms].
    private static final List<String> USUAL_ALGORITHMS =
            List.of("RSA", "EC", "DSA", "EDDSA", "RSASSA-PSS");

    /// The name that EncryptedPrivateKeyInfo reports for every PKCS #5 version 2 scheme.
    private static final String PBES2 = "PBES2";

    private Pem() {}

    private record Entry(String label, byte[] content) {}

    /// Returns the certificates in `text`, in order.
    ///
    /// @throws CertificateException if a certificate cannot be parsed or there is none; the message
    ///   is meant for operators
    public static List<Certificate> certificates(String text) throws CertificateException {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        List<Certificate> certificates = new ArrayList<>();
        for (Entry entry : entries(text, CERTIFICATE)) {
            try {
                certificates.add(
                        factory.generateCertificate(new ByteArrayInputStream(entry.content())));
            } catch (CertificateException _) {
                throw new CertificateException(
                        "certificate " + (certificates.size() + 1) + " is corrupt");
            }
        }
        if (certificates.isEmpty()) {
            throw new CertificateException("no BEGIN CERTIFICATE entry found");
        }
        return certificates;
    }

    /// Returns the single PKCS #8 private key in `text`. The format is detected from the content,
    /// not from the label.
    ///
    /// @param password the password of an encrypted key
    /// @param passwordSetting the setting that holds the password, for error messages
    /// @throws GeneralSecurityException if the key cannot be read; the message is meant for
    ///   operators
    public static PrivateKey privateKey(
            String text, @Nullable Password password, Setting<?> passwordSetting)
            throws GeneralSecurityException {
        List<Entry> keys = entries(text, PRIVATE_KEY);
        if (keys.size() != 1) {
            throw new InvalidKeySpecException(
                    keys.isEmpty()
                            ? "no BEGIN PRIVATE KEY entry found"
                            : "found " + keys.size() + " private keys, but expected exactly one");
        }
        Entry key = keys.getFirst();
        EncryptedPrivateKeyInfo encryptedKey = encryptedKey(key.content());
        if (encryptedKey == null) {
            return decode(new PKCS8EncodedKeySpec(key.content()), key.label());
        }
        if (password == null) {
            throw new InvalidKeySpecException(
                    "the private key is encrypted: set " + passwordSetting);
        }
        return decode(decrypt(encryptedKey, password, passwordSetting), PRIVATE_KEY);
    }

    /// Returns null if `content` is not an encrypted key.
    private static @Nullable EncryptedPrivateKeyInfo encryptedKey(byte[] content) {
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
                entries.add(new Entry(label, decode(base64)));
            }
        }
        return entries;
    }

    /// Returns an empty array for invalid Base64, which then fails to parse as a certificate or
    /// key.
    private static byte[] decode(String base64) {
        try {
            return Base64.getMimeDecoder().decode(base64);
        } catch (IllegalArgumentException _) {
            return new byte[0];
        }
    }

    private static PKCS8EncodedKeySpec decrypt(
            EncryptedPrivateKeyInfo info, Password password, Setting<?> passwordSetting)
            throws GeneralSecurityException {
        AlgorithmParameters parameters = info.getAlgParameters();
        // For PKCS #5 version 2 (PBES2), the string form of the parameters is the JDK's cipher
        // name.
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
                    "the private key could not be decrypted ("
                            + algorithm
                            + "): check "
                            + passwordSetting);
        }
    }

    private static PrivateKey decode(PKCS8EncodedKeySpec spec, String label)
            throws GeneralSecurityException {
        for (String algorithm : keyAlgorithms()) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(spec);
            } catch (InvalidKeySpecException _) {
                // The key uses another algorithm. Try the next one.
            }
        }
        if (!label.equals(PRIVATE_KEY) && !label.equals("ENCRYPTED " + PRIVATE_KEY)) {
            throw new InvalidKeySpecException(
                    "the key is a BEGIN "
                            + label
                            + " entry, but must be in PKCS #8 format: convert it with openssl"
                            + " pkcs8 -topk8");
        }
        throw new InvalidKeySpecException(
                "the private key is corrupt, or no security provider supports its algorithm");
    }

    /// Returns the key algorithms of the installed providers. A FIPS provider may lack a usual one.
    private static Set<String> keyAlgorithms() {
        Set<String> installed = new TreeSet<>(Security.getAlgorithms("KeyFactory"));
        Set<String> algorithms = new LinkedHashSet<>(USUAL_ALGORITHMS);
        algorithms.retainAll(installed);
        algorithms.addAll(installed);
        return algorithms;
    }
}
