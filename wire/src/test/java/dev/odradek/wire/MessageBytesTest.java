package dev.odradek.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.codec.Footprint;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.UnsupportedVersionException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Type;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks that every version of every message serializes to the same bytes as Kafka's class.
class MessageBytesTest {

    private static final int ROUNDS = Boolean.getBoolean("thorough") ? 24 : 6;

    /// The seed of the first round, if set. A failure reports its seed.
    private static final @Nullable Long SEED = Long.getLong("seed");

    static List<MessagePair> messages() {
        return MessagePair.all();
    }

    @Test
    void everySchemaHasGeneratedClass() {
        assertThat(messages()).hasSize(278);
    }

    @ParameterizedTest
    @MethodSource("messages")
    void bytesMatchKafkaAndRoundTrip(MessagePair pair) {
        for (int round = 0; round < ROUNDS; round++) {
            long seed = (SEED == null ? pair.toString().hashCode() * 1000L : SEED) + round;
            for (short version = pair.lowest(); version <= pair.highest(); version++) {
                Message ours = pair.newOurs();
                var theirs = pair.newTheirs();
                new TwinFiller(new Random(seed), seed % 2 != 0)
                        .fill(ours, theirs, pair.schema(version));

                byte[] expected = MessagePair.write(theirs, version);
                String where = pair + " v" + version + " -Dseed=" + seed;
                assertThat(MessagePair.write(ours, version)).as(where).isEqualTo(expected);
                if (ours.getClass().getSimpleName().endsWith("Response")) {
                    assertFootprintCovers(ours, expected, where);
                }
                Message read = pair.read(expected, version);
                assertThat(read).as(where).isEqualTo(ours).hasSameHashCodeAs(ours);
                assertThat(read.toString()).as(where).isEqualTo(ours.toString());
                assertThat(MessagePair.write(read, version)).as(where).isEqualTo(expected);
                assertThat(pair.readTheirs(expected, version)).as(where).isEqualTo(theirs);
            }
        }
    }

    /// The footprint excludes records, and counts one byte for a character.
    private static void assertFootprintCovers(Message response, byte[] encoded, String where) {
        var recordBytes = new AtomicLong();
        Footprint.forEachRecords(response, records -> recordBytes.addAndGet(records.sizeBytes()));
        String text = response.toString();
        int wideBytes = text.getBytes(StandardCharsets.UTF_8).length - text.length();
        assertThat(Footprint.of(response).encodedBytes() + recordBytes.get() + wideBytes)
                .as(where)
                .isGreaterThanOrEqualTo(encoded.length);
    }

    @ParameterizedTest
    @MethodSource("messages")
    void defaultsMatchKafka(MessagePair pair) {
        for (short version = pair.lowest(); version <= pair.highest(); version++) {
            Message ours = pair.newOurs();
            byte @Nullable [] expected = attempt(pair.newTheirs(), version);
            assertThat(attempt(ours, version)).as(pair + " v" + version).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @MethodSource("messages")
    void dropsOrRejectsUnsupportedFieldsLikeKafka(MessagePair pair) {
        Map<String, Type> types = new HashMap<>();
        for (short version = pair.lowest(); version <= pair.highest(); version++) {
            types.putAll(TwinFiller.types(pair.schema(version)));
        }
        for (short version = pair.lowest(); version <= pair.highest(); version++) {
            Schema schema = pair.schema(version);
            for (int round = 0; round < ROUNDS / 2; round++) {
                long seed = pair.toString().hashCode() * 2000L + round;
                Message ours = pair.newOurs();
                var theirs = pair.newTheirs();
                TwinFiller filler = new TwinFiller(new Random(seed), false);
                filler.fill(ours, theirs, schema);
                if (filler.setAbsent(ours, theirs, schema, types)) {
                    assertThat(attempt(ours, version))
                            .as(pair + " v" + version + " -Dseed=" + seed + " " + theirs)
                            .isEqualTo(attempt(theirs, version));
                }
            }
        }
    }

    /// Returns the serialized message, or null if the version cannot represent it.
    private static byte @Nullable [] attempt(Message message, short version) {
        try {
            return MessagePair.write(message, version);
        } catch (UnsupportedVersionException e) {
            return null;
        }
    }

    private static byte @Nullable [] attempt(
            org.apache.kafka.common.protocol.Message message, short version) {
        try {
            return MessagePair.write(message, version);
        } catch (org.apache.kafka.common.errors.UnsupportedVersionException
                | NullPointerException e) {
            return null;
        }
    }
}
