package dev.odradek.broker.security.quota;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/// Bounds the length of cached names. Clients choose their own client IDs, which may be up to 32
/// KiB, so a long name is replaced by its hash to limit memory use.
final class ShortName {
    private static final int MAX_LENGTH = 256;

    private ShortName() {}

    static String of(String name) {
        if (name.length() <= MAX_LENGTH) {
            return name;
        }
        try {
            byte[] hash =
                    MessageDigest.getInstance("SHA-256")
                            .digest(name.getBytes(StandardCharsets.UTF_8));
            return "sha256:" + HexFormat.of().formatHex(hash);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every Java platform must support SHA-256", e);
        }
    }
}
