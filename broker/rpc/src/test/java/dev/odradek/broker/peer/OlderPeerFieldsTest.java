package dev.odradek.broker.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.sim.release.ReleaseProfile;
import dev.odradek.sim.release.ReleaseProfile.Kind;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.codec.UnsupportedVersionException;
import dev.odradek.wire.message.Apis;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Finds each field of each request and response that is in the version of one Kafka release but
/// not of another, and compares what happens to it with `older-peer-fields.txt`. It covers all
/// APIs, so that neither a new field nor a new kind of request between nodes can be overlooked.
class OlderPeerFieldsTest {
    private static final String DECLARATIONS = "older-peer-fields.txt";

    /// The effect of setting a field. The declarations explain each.
    private enum Effect {
        CARRIED,
        DROPPED,
        CONVERTED,
        FAILS,
        LEGACY
    }

    private final Set<String> found = new TreeSet<>();

    @Test
    void everyFieldThatSomeReleaseLacksIsDeclared() throws Exception {
        for (ApiKey key : ApiKey.values()) {
            short latest = Apis.of(key).highestVersion();
            int oldest = highestVersions(key).min().orElseThrow();
            List<Integer> versions = IntStream.rangeClosed(oldest, latest).boxed().toList();
            for (String direction : List.of("Request", "Response")) {
                examineChildren(new FieldPath(messageClass(key, direction), List.of()), versions);
            }
        }

        assertThat(declarations())
                .as(
                        "The fields in %s. Check the code that sets or reads a missing field, then declare it",
                        DECLARATIONS)
                .containsExactlyInAnyOrderElementsOf(found);
    }

    /// Kafka 4 removed old versions, but none that a KRaft release prefers.
    @Test
    void highestVersionOfEveryReleaseIsSupported() {
        for (ApiKey key : ApiKey.values()) {
            Api<?, ?> api = Apis.of(key);
            assertThat(highestVersions(key)).as("%s", key).isNotEmpty().allMatch(api::supports);
        }
    }

    /// @param versions the versions that carry `parent`, in ascending order
    private void examineChildren(FieldPath parent, List<Integer> versions)
            throws ReflectiveOperationException {
        for (FieldPath field : parent.children()) {
            List<Integer> carrying = new ArrayList<>();
            Set<Effect> effects = new TreeSet<>();
            for (int version : versions) {
                Effect effect = effect(field, (short) version);
                if (effect == Effect.CARRIED) {
                    carrying.add(version);
                } else {
                    effects.add(effect);
                }
            }
            if (carrying.contains(versions.getLast())) {
                effects.forEach(effect -> found.add(field + " " + effect));
            } else if (!carrying.isEmpty()) {
                found.add(field + " " + Effect.LEGACY);
            }
            if (!carrying.isEmpty()) {
                examineChildren(field, carrying);
            }
        }
    }

    private static Effect effect(FieldPath field, short version)
            throws ReflectiveOperationException {
        ByteBuf unset = encode(field.build(false), version);
        try {
            return encode(field.build(true), version).equals(unset)
                    ? Effect.DROPPED
                    : Effect.CARRIED;
        } catch (UnsupportedVersionException _) {
            return isConverted(field.build(true), version) ? Effect.CONVERTED : Effect.FAILS;
        }
    }

    private static boolean isConverted(Message message, short version) {
        try {
            encode(RequestDowngrade.to(version, message), version);
            return true;
        } catch (UnsupportedVersionException _) {
            return false;
        }
    }

    private static ByteBuf encode(Message message, short version) {
        var writer = new MessageWriter(Unpooled.buffer());
        message.write(writer, version);
        return Unpooled.buffer().writeInt(writer.sizeBytes()).writeBytes(writer.buffer());
    }

    /// Returns the highest version of an API in each release that has it.
    private static IntStream highestVersions(ApiKey key) {
        return ReleaseProfile.ALL.stream()
                .flatMap(release ->
                        Stream.of(Kind.BROKER, Kind.CONTROLLER)
                                .map(role -> release.ranges(role).get(key.name())))
                .filter(Objects::nonNull)
                .mapToInt(ReleaseProfile.Range::highest);
    }

    private static Class<? extends Message> messageClass(ApiKey key, String direction)
            throws ClassNotFoundException {
        String name =
                Stream.of(key.name().split("_"))
                        .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
                        .collect(Collectors.joining());
        return Class.forName(Apis.class.getPackageName() + "." + name + direction)
                .asSubclass(Message.class);
    }

    /// Returns the field and effect of each declaration that gives a reason.
    private static List<String> declarations() throws IOException {
        try (InputStream file =
                requireNonNull(OlderPeerFieldsTest.class.getResourceAsStream(DECLARATIONS))) {
            return new String(file.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> line.split(" +", 3))
                    .filter(columns -> columns.length == 3)
                    .map(columns -> columns[0] + " " + columns[1])
                    .toList();
        }
    }
}
