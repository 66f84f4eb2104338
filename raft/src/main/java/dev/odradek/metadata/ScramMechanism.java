package dev.odradek.metadata;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// The two SCRAM mechanisms, with the functions that RFC 5802 defines in terms of each mechanism's
/// hash algorithm. Source: RFC 5802, RFC 7677.
public enum ScramMechanism {
    SHA_256(1, "SHA-256", "HmacSHA256", 32),
    SHA_512(2, "SHA-512", "HmacSHA512", 64);

    /// Kafka's bounds for the iteration count of a credential.
    public static final int ITERATIONS_MIN = 4_096;

    public static final int ITERATIONS_MAX = 16_384;

    private final byte type;
    private final String digest;
    private final String mac;
    private final int hashBytes;

    /// Prototype instances that are created on first use and then cloned, because looking up the
    /// security provider is more expensive than computing a hash.
    private volatile @Nullable MessageDigest digestPrototype;

    private volatile @Nullable Mac macPrototype;

    ScramMechanism(int type, String digest, String mac, int hashBytes) {
        this.type = (byte) type;
        this.digest = digest;
        this.mac = mac;
        this.hashBytes = hashBytes;
    }

    /// Returns the mechanism with that code in requests and records, or null if the code is
    /// unknown.
    public static @Nullable ScramMechanism of(byte type) {
        for (ScramMechanism mechanism : values()) {
            if (mechanism.type == type) {
                return mechanism;
            }
        }
        return null;
    }

    /// Returns the mechanism with that name, such as `SCRAM-SHA-256`, or null if the name is
    /// unknown.
    public static @Nullable ScramMechanism of(String name) {
        for (ScramMechanism mechanism : values()) {
            if (mechanism.mechanismName().equals(name)) {
                return mechanism;
            }
        }
        return null;
    }

    /// Returns Kafka's code for the mechanism.
    public byte type() {
        return type;
    }

    /// Returns the SASL mechanism name.
    public String mechanismName() {
        return "SCRAM-" + digest;
    }

    /// Returns the length of a hash, and so of a salted password.
    public int hashBytes() {
        return hashBytes;
    }

    /// Computes `Hi(password, salt, iterations)`, which takes several milliseconds.
    public byte[] saltedPassword(String password, byte[] salt, int iterations) {
        Mac keyed = keyed(bytes(password));
        keyed.update(salt);
        byte[] last = keyed.doFinal(new byte[] {0, 0, 0, 1});
        byte[] result = last.clone();
        for (int i = 1; i < iterations; i++) {
            last = keyed.doFinal(last);
            for (int at = 0; at < result.length; at++) {
                result[at] ^= last[at];
            }
        }
        return result;
    }

    /// Computes the `ClientKey` of RFC 5802.
    public byte[] clientKey(byte[] saltedPassword) {
        return hmac(saltedPassword, bytes("Client Key"));
    }

    /// Derives the stored credential from a salted password.
    public ScramCredential credential(byte[] salt, byte[] saltedPassword, int iterations) {
        return new ScramCredential(
                salt,
                hash(clientKey(saltedPassword)),
                hmac(saltedPassword, bytes("Server Key")),
                iterations);
    }

    /// Computes `HMAC(key, text)` of RFC 5802.
    ///
    /// @param key at least one byte
    public byte[] hmac(byte[] key, byte[] text) {
        return keyed(key).doFinal(text);
    }

    /// Computes `H(text)` of RFC 5802.
    public byte[] hash(byte[] text) {
        MessageDigest prototype = digestPrototype;
        try {
            if (prototype == null) {
                prototype = MessageDigest.getInstance(digest);
                digestPrototype = prototype;
            }
            return ((MessageDigest) prototype.clone()).digest(text);
        } catch (GeneralSecurityException | CloneNotSupportedException e) {
            throw new IllegalStateException(
                    "The JDK does not provide the required algorithm " + digest, e);
        }
    }

    private Mac keyed(byte[] key) {
        Mac prototype = macPrototype;
        try {
            if (prototype == null) {
                prototype = Mac.getInstance(mac);
                prototype.init(
                        new SecretKeySpec(
                                new byte[1], mac)); // Initialization selects the provider.
                macPrototype = prototype;
            }
            var keyed = (Mac) prototype.clone();
            keyed.init(new SecretKeySpec(key, mac));
            return keyed;
        } catch (GeneralSecurityException | CloneNotSupportedException e) {
            throw new IllegalStateException(
                    "The JDK does not provide the required algorithm " + mac, e);
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
