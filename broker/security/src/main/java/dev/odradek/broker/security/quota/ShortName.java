package dev.odradek.broker.security.quota;

import dev.odradek.base.text.Sha256;
import java.nio.charset.StandardCharsets;

/// Bounds the length of cached names. Clients choose their own client IDs, which may be up to 32
/// KiB, so a long name is replaced by its hash to limit memory use.
final class ShortName {
    private static final int MAX_LENGTH = 256;

    private ShortName() {}

    static String of(String name) {
        if (name.length() <= MAX_LENGTH) {
            return name;
        }
        return "sha256:" + Sha256.hex(name.getBytes(StandardCharsets.UTF_8));
    }
}
