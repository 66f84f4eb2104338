package dev.odradek.broker.schema;

import dev.odradek.base.json.Json;
import dev.odradek.broker.format.BoundedJson;
import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.PayloadReader;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;

/// Runs the readers of both formats.
final class Payloads {
    private static final int MUTATIONS = Boolean.getBoolean("thorough") ? 500_000 : 5_000;

    private Payloads() {}

    static String json(PayloadReader reader, byte[] payload) {
        var out = new BoundedJson(payload.length);
        reader.read(payload, 0, out);
        return out.toString();
    }

    static String json(PayloadReader reader, String hex) {
        return json(reader, HexFormat.of().parseHex(hex.replace(" ", "")));
    }

    /// Damages a payload in many ways. Each result must be valid JSON or a [DecodingException].
    ///
    /// @return the number of rejected payloads
    static int readMutations(PayloadReader reader, byte[] valid) {
        var random = new Random(Long.getLong("seed", 1));
        int rejected = 0;
        for (int i = 0; i < MUTATIONS; i++) {
            byte[] damaged =
                    Arrays.copyOf(
                            valid, i % 4 == 0 ? 1 + random.nextInt(valid.length) : valid.length);
            for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
                damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            }
            try {
                Json.object("{\"value\":" + json(reader, damaged) + "}");
            } catch (DecodingException _) {
                rejected++;
            }
        }
        return rejected;
    }
}
