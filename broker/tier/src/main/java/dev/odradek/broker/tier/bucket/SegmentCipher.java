package dev.odradek.broker.tier.bucket;

import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.log.remote.IndexType;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.random.RandomGenerator;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// Encrypts the chunks and indexes of one segment with AES-256-GCM, under a key of its own. Each is
/// stored as its IV, the ciphertext and the tag. Thread-safe.
final class SegmentCipher {
    static final int KEY_BYTES = 32;
    static final int IV_BYTES = 12;
    private static final int TAG_BYTES = 16;
    static final int OVERHEAD_BYTES = IV_BYTES + TAG_BYTES;

    private final SecretKey key;
    private final String wrappedKey;
    private final byte[] aad;

    /// The random first eight bytes of the IVs that this instance creates.
    private final long ivPrefix;

    private SegmentCipher(byte[] key, String wrappedKey, byte[] aad, long ivPrefix) {
        this.key = new SecretKeySpec(key, "AES");
        this.wrappedKey = wrappedKey;
        this.aad = aad;
        this.ivPrefix = ivPrefix;
    }

    static SegmentCipher create(KeyRing keyRing, String keyPairId, RandomGenerator random)
            throws StoreException {
        byte[] key = new byte[KEY_BYTES];
        byte[] aad = new byte[KEY_BYTES];
        random.nextBytes(key);
        random.nextBytes(aad);
        return new SegmentCipher(key, keyRing.wrap(keyPairId, key), aad, random.nextLong());
    }

    /// Returns the cipher of a stored segment, which is only used to decrypt.
    ///
    /// @throws IllegalArgumentException if the arguments are invalid
    static SegmentCipher unwrap(KeyRing keyRing, String wrappedKey, byte[] aad)
            throws StoreException {
        byte[] key = keyRing.unwrap(wrappedKey);
        if (key.length != KEY_BYTES || aad.length > KEY_BYTES) {
            throw new IllegalArgumentException("its data key or its aad has the wrong length");
        }
        return new SegmentCipher(key, wrappedKey, aad, 0);
    }

    String wrappedKey() {
        return wrappedKey;
    }

    /// Returns the additional authenticated data.
    byte[] aad() {
        return aad.clone();
    }

    /// Returns a cipher for a chunk. The IV ends with the chunk's number, so it is unique under
    /// this key, and a chunk that is encrypted again for a retry yields the same bytes.
    /// [EncryptedBlocks] ensures that its content has not changed.
    Cipher encryptor(int chunk) {
        return cipher(
                Cipher.ENCRYPT_MODE,
                ByteBuffer.allocate(IV_BYTES).putLong(ivPrefix).putInt(chunk).array());
    }

    byte[] encrypt(IndexType type, byte[] index) {
        // Chunks never have negative numbers.
        Cipher cipher = encryptor(-1 - type.ordinal());
        byte[] stored = Arrays.copyOf(cipher.getIV(), index.length + OVERHEAD_BYTES);
        try {
            cipher.doFinal(index, 0, index.length, stored, IV_BYTES);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES-GCM failed", e);
        }
        return stored;
    }

    /// Decrypts a chunk or an index in place, and returns a view of the plaintext.
    ///
    /// @throws IllegalArgumentException if the bytes were not encrypted with this key
    ByteBuffer decrypt(ByteBuffer stored) {
        if (stored.remaining() < OVERHEAD_BYTES) {
            throw new IllegalArgumentException("it is too short to be encrypted");
        }
        byte[] iv = new byte[IV_BYTES];
        stored.get(iv);
        ByteBuffer plain = stored.slice();
        try {
            cipher(Cipher.DECRYPT_MODE, iv).doFinal(stored, plain);
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("its authentication tag does not match", e);
        }
        return plain.flip();
    }

    private Cipher cipher(int mode, byte[] iv) {
        try {
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, iv));
            cipher.updateAAD(aad);
            return cipher;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES-GCM is unavailable", e);
        }
    }
}
