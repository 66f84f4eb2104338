package dev.odradek.broker.security.quota;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/// Names as they are remembered. Clients choose their ids, which may have 32 KiB: of a long one its
/// hash is kept, so that many do not fill the memory.
final class ShortName {
    private static final int KEPT_LENGTH_MAX = 256;

    private ShortName() {}

    static String of(String name) {
        if (name.length() <= KEPT_LENGTH_MAX) {
            return name;
        }
        try {
            byte[] hash =
                    MessageDigest.getInstance("SHA-256")
                            .digest(name.getBytes(StandardCharsets.UTF_8));
            return "sha256:" + HexFormat.of().formatHex(hash);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }
}
