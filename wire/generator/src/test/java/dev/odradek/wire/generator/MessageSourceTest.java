package dev.odradek.wire.generator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares the source generated from small schemas with golden files. After an intended change,
/// run with `-Drewrite=true` and review the diff.
class MessageSourceTest {

    private static final Path RESOURCES = Path.of("src/test/resources/dev/odradek/wire/generator");

    @ParameterizedTest
    @ValueSource(strings = {"ParcelRequest", "DepotRecord"})
    void generatedSourceMatchesGoldenFile(String name) throws IOException {
        KafkaSchema schema =
                Objects.requireNonNull(
                        new KafkaSchemaReader(List.of())
                                .read(RESOURCES.resolve(name + ".json"), "our-own"));

        String text = MessageSource.of(schema, "dev.odradek.sample", "1.2.3");

        Path golden = RESOURCES.resolve(name + ".java.txt");
        if (Boolean.getBoolean("rewrite")) {
            Files.writeString(golden, text);
        }
        assertThat(text).isEqualTo(Files.readString(golden));
    }
}
