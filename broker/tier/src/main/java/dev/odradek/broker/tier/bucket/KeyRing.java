package dev.odradek.broker.tier.bucket;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.text.LogText;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.tier.bucket.BucketSettings.KeyPairFiles;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.interfaces.RSAKey;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.crypto.Cipher;
import javax.crypto.spec.OAEPParameterSpec;
import javax.crypto.spec.PSource;

/// The RSA key pairs that wrap the keys of segments. A wrapped key has the form `<key pair
/// ID>:<Base64>`. Thread-safe.
final class KeyRing {
    private static final String TRANSFORMATION = "RSA/ECB/OAEPPadding";
    private static final OAEPParameterSpec PADDING =
            new OAEPParameterSpec(
                    "SHA3-512", "MGF1", MGF1ParameterSpec.SHA3_512, PSource.PSpecified.DEFAULT);

    /// The room for a segment key and its padding: two digests and two bytes.
    private static final int MODULUS_BITS_MIN = (SegmentCipher.KEY_BYTES + 2 * 64 + 2) * Byte.SIZE;

    private final Map<String, KeyPairFiles> files;
    private final Disk disk;
    private final Map<String, KeyPair> pairs = new ConcurrentHashMap<>();

    /// Reads all key pairs if encryption is enabled. Otherwise they are only needed for older
    /// segments, and are read on first use.
    ///
    /// @throws InvalidSettingException if a key pair is unusable
    KeyRing(BucketSettings settings, Disk disk) {
        this.files = settings.keyPairs();
        this.disk = disk;
        if (settings.activeKeyPair() != null) {
            for (String id : files.keySet()) {
                try {
                    pair(id);
                } catch (StoreException e) {
                    throw new InvalidSettingException(String.valueOf(e.getMessage()));
                }
            }
        }
    }

    String wrap(String id, byte[] key) throws StoreException {
        try {
            byte[] wrapped = cipher(Cipher.ENCRYPT_MODE, pair(id).getPublic()).doFinal(key);
            return id + ":" + Base64.getEncoder().encodeToString(wrapped);
        } catch (GeneralSecurityException e) {
            throw unusable(id, e.toString());
        }
    }

    /// @throws IllegalArgumentException if the text is not a wrapped key
    byte[] unwrap(String wrapped) throws StoreException {
        int colon = wrapped.indexOf(':');
        if (colon < 0) {
            throw new IllegalArgumentException("its data key names no key pair");
        }
        String id = wrapped.substring(0, colon);
        byte[] bytes = Base64.getDecoder().decode(wrapped.substring(colon + 1));
        try {
            return cipher(Cipher.DECRYPT_MODE, pair(id).getPrivate()).doFinal(bytes);
        } catch (GeneralSecurityException _) {
            throw unusable(
                    id,
                    "the segment's key was wrapped with another pair of that ID, or is damaged");
        }
    }

    private static Cipher cipher(int mode, Key key) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance(TRANSFORMATION);
        cipher.init(mode, key, PADDING);
        return cipher;
    }

    private KeyPair pair(String id) throws StoreException {
        KeyPair pair = pairs.get(id);
        if (pair == null) {
            pair = read(id);
            pairs.put(id, pair);
        }
        return pair;
    }

    private KeyPair read(String id) throws StoreException {
        KeyPairFiles paths = files.get(id);
        if (paths == null) {
            throw unusable(id, "it is not listed in " + BucketSettings.KEY_PAIRS);
        }
        KeyPair pair;
        String expected =
                paths.publicKey() + " must hold an RSA key that starts with BEGIN PUBLIC KEY";
        try {
            KeyFactory rsa = KeyFactory.getInstance("RSA");
            var publicKey = rsa.generatePublic(new X509EncodedKeySpec(readPem(paths.publicKey())));
            expected =
                    paths.privateKey() + " must hold an RSA key that starts with BEGIN PRIVATE KEY";
            pair =
                    new KeyPair(
                            publicKey,
                            rsa.generatePrivate(
                                    new PKCS8EncodedKeySpec(readPem(paths.privateKey()))));
        } catch (IOException e) {
            throw unusable(id, "a file cannot be read: " + e);
        } catch (GeneralSecurityException | IllegalArgumentException _) {
            throw unusable(id, expected);
        }
        var modulus = ((RSAKey) pair.getPublic()).getModulus();
        // Segments that were written with such a pair could never be read.
        if (!modulus.equals(((RSAKey) pair.getPrivate()).getModulus())) {
            throw unusable(id, paths.publicKey() + " and " + paths.privateKey() + " do not match");
        }
        if (modulus.bitLength() < MODULUS_BITS_MIN) {
            throw unusable(id, "it has only " + modulus.bitLength() + " bits. Use at least 2048");
        }
        return pair;
    }

    private byte[] readPem(Path file) throws IOException {
        String[] parts =
                new String(disk.read(file), StandardCharsets.ISO_8859_1)
                        .split("-----(BEGIN|END) [^-]*-----", -1);
        return Base64.getMimeDecoder().decode(parts.length < 3 ? "" : parts[1]);
    }

    private static StoreException unusable(String id, String reason) {
        return new StoreException(
                Kind.MISCONFIGURED,
                "Cannot use the encryption key pair " + LogText.quoted(id) + ": " + reason);
    }
}
