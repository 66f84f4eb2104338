package dev.odradek.broker.tier.bucket;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The ways in which segments can be stored.
enum Encoding {
    PLAIN,
    COMPRESSED,
    ENCRYPTED,
    BOTH;

    /// Generating a pair is slow, so the tests share them.
    private static final Map<String, KeyPair> KEY_PAIRS = new ConcurrentHashMap<>();

    /// Returns the settings, and writes the key pair `k1` to `directory` if they need it.
    List<String> settings(Path directory) throws IOException {
        var lines =
                new ArrayList<>(
                        List.of("compression.enabled=" + (this == COMPRESSED || this == BOTH)));
        if (this == ENCRYPTED || this == BOTH) {
            lines.addAll(
                    List.of(
                            "encryption.enabled=true",
                            "encryption.key.pair.id=k1",
                            "encryption.key.pairs=k1"));
            lines.addAll(keyPair(directory, "k1", 2048));
        }
        return lines;
    }

    /// Writes the files of a key pair, and returns the settings that name them.
    static List<String> keyPair(Path directory, String id, int bits) throws IOException {
        KeyPair pair = KEY_PAIRS.computeIfAbsent(id + bits, _ -> generate(bits));
        String start = "encryption.key.pairs." + id;
        return List.of(
                start
                        + ".public.key.file="
                        + pem(
                                directory.resolve(id + ".public"),
                                "PUBLIC KEY",
                                pair.getPublic().getEncoded()),
                start
                        + ".private.key.file="
                        + pem(
                                directory.resolve(id + ".private"),
                                "PRIVATE KEY",
                                pair.getPrivate().getEncoded()));
    }

    private static KeyPair generate(int bits) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(bits);
            return generator.generateKeyPair();
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }

    private static Path pem(Path file, String label, byte[] content) throws IOException {
        return Files.writeString(
                file,
                "-----BEGIN %s-----\n%s\n-----END %1$s-----\n"
                        .formatted(label, Base64.getMimeEncoder().encodeToString(content)));
    }
}
