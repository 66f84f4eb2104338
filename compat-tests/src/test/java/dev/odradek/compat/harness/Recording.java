package dev.odradek.compat.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Lines that describe how Apache Kafka behaves, kept in `src/test/resources/recordings` so that a
/// build need not start Kafka to compare with it.
///
/// Each recording has two tests: one compares Odradek with it, and one tagged `long` checks it
/// against a real Kafka. With `-Dodradek.compat.rewrite=true` the second one writes the file.
///
/// @param name of the file, without `.txt`
public record Recording(String name) {
    /// Fails unless Odradek's lines are the recorded ones.
    public void assertMatchesOdradek(List<String> lines) throws IOException {
        assertMatches("Odradek differs from Kafka's recording in %s", lines);
    }

    /// Fails unless the lines of a real Kafka are the recorded ones.
    public void assertMatchesKafka(List<String> lines) throws IOException {
        if (Transcript.REWRITE) {
            Files.write(file(), lines);
        }
        assertMatches("%s is outdated; rewrite it with -Dodradek.compat.rewrite=true", lines);
    }

    private void assertMatches(String description, List<String> lines) throws IOException {
        assertThat(lines).as("lines to compare with %s", file()).isNotEmpty();
        Path actual = Files.createDirectories(Home.work()).resolve(name + "-actual.txt");
        assertThat(Files.write(actual, lines))
                .as(description, file())
                .usingCharset(StandardCharsets.UTF_8)
                .hasSameTextualContentAs(file(), StandardCharsets.UTF_8);
    }

    private Path file() {
        return Transcript.folder("recordings").resolve(name + ".txt");
    }
}
