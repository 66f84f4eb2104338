package dev.odradek.controller.decision;

import dev.odradek.wire.codec.Uuid;
import java.util.random.RandomGenerator;

/// Generates random UUIDs (RFC 4122, version 4). They are never reserved values, and their text has
/// no dash, which command lines would parse as a flag at the start. Source: kafka-clients 4.4.0
/// Uuid.randomUuid.
public final class Uuids {
    private final RandomGenerator random;

    public Uuids(RandomGenerator random) {
        this.random = random;
    }

    public Uuid next() {
        while (true) {
            long high = (random.nextLong() & ~0xF000L) | 0x4000L;
            long low = (random.nextLong() & 0x3FFF_FFFF_FFFF_FFFFL) | 0x8000_0000_0000_0000L;
            var id = new Uuid(high, low);
            if (!id.toString().contains("-")) {
                return id;
            }
        }
    }
}
