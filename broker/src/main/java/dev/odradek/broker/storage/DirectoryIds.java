package dev.odradek.broker.storage;

import dev.odradek.metadata.DirectoryId;
import dev.odradek.wire.codec.Uuid;
import java.security.SecureRandom;
import java.util.random.RandomGenerator;

/// Generates cluster IDs and directory IDs.
final class DirectoryIds {
    private static final long VERSION_MASK = 0xFFFF_FFFF_FFFF_0FFFL;
    private static final long VERSION_4 = 0x4000;
    private static final long VARIANT_MASK = 0x3FFF_FFFF_FFFF_FFFFL;
    private static final long VARIANT_IETF = 0x8000_0000_0000_0000L;

    private DirectoryIds() {}

    /// Returns a random (version 4) ID that is not reserved and whose text does not look like a
    /// command-line option. Source: Kafka Uuid.randomUuid, DirectoryId.random.
    static Uuid random(RandomGenerator random) {
        while (true) {
            var id =
                    new Uuid(
                            (random.nextLong() & VERSION_MASK) | VERSION_4,
                            (random.nextLong() & VARIANT_MASK) | VARIANT_IETF);
            if (!id.toString().startsWith("-") && !DirectoryId.isReserved(id)) {
                return id;
            }
        }
    }

    /// Like [#random(RandomGenerator)], with a cryptographically strong source.
    static Uuid random() {
        return random(new SecureRandom());
    }
}
