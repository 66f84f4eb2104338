package dev.odradek.broker.logging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HourlyFileTest {
    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

    @TempDir private Path directory;

    private final List<HourlyFile> opened = new ArrayList<>();
    private final List<IOException> renameFailures = new ArrayList<>();

    @AfterEach
    void close() throws IOException {
        for (HourlyFile file : opened) {
            file.close();
        }
    }

    @Test
    void rollsFileEveryHour() throws IOException {
        HourlyFile file = file();

        write(file, "a", "2026-11-22T08:59:59.999Z");
        write(file, "b", "2026-11-22T09:00:00Z");
        write(file, "c", "2026-11-22T09:30:00Z");
        // Hours in which nothing was logged produce no empty files.
        write(file, "d", "2026-11-22T14:10:00Z");

        assertThat(names())
                .containsExactly(
                        "server.log", "server.log.2026-11-22-09", "server.log.2026-11-22-10");
        assertThat(content("server.log.2026-11-22-09")).isEqualTo("a\n");
        assertThat(content("server.log.2026-11-22-10")).isEqualTo("b\nc\n");
        assertThat(content("server.log")).isEqualTo("d\n");
    }

    @Test
    void restartAppendsWithinSameHourAndRollsOlderFile() throws IOException {
        Path path = Files.writeString(directory.resolve("server.log"), "before\n");
        Files.setLastModifiedTime(path, FileTime.from(Instant.parse("2026-11-22T08:10:00Z")));

        write(file(), "a", "2026-11-22T08:50:00Z");
        assertThat(content("server.log")).isEqualTo("before\na\n");

        Files.setLastModifiedTime(path, FileTime.from(Instant.parse("2026-11-22T08:50:00Z")));
        write(file(), "b", "2026-11-22T10:00:00Z");
        assertThat(content("server.log")).isEqualTo("b\n");
        assertThat(content("server.log.2026-11-22-09")).isEqualTo("before\na\n");
    }

    /// On 25 October 2026, clocks in Berlin go back from 3:00 to 2:00.
    @Test
    void repeatedDaylightSavingHourLosesNoLines() throws IOException {
        HourlyFile file = file();

        write(file, "first", "2026-10-25T00:30:00Z");
        write(file, "second", "2026-10-25T01:30:00Z");
        write(file, "third", "2026-10-25T02:30:00Z");

        assertThat(content("server.log.2026-10-25-02")).isEqualTo("first\n");
        assertThat(content("server.log")).isEqualTo("second\nthird\n");
        assertThat(renameFailures).isEmpty();
    }

    @Test
    void twoProcessesCanShareFile() throws IOException {
        HourlyFile one = file();
        HourlyFile other = file();
        write(one, "a", "2026-11-22T08:10:00Z");
        Files.setLastModifiedTime(
                directory.resolve("server.log"),
                FileTime.from(Instant.parse("2026-11-22T08:10:00Z")));
        write(other, "b", "2026-11-22T08:20:00Z");

        write(one, "c", "2026-11-22T09:10:00Z");
        write(other, "d", "2026-11-22T09:20:00Z");

        assertThat(content("server.log.2026-11-22-09")).isEqualTo("a\nb\n");
        assertThat(content("server.log")).isEqualTo("c\nd\n");
    }

    @Test
    void recreatesDeletedFileAtNextRoll() throws IOException {
        HourlyFile file = file();
        write(file, "a", "2026-11-22T08:10:00Z");
        Files.delete(directory.resolve("server.log"));

        write(file, "b", "2026-11-22T09:10:00Z");

        assertThat(names()).containsExactly("server.log");
        assertThat(content("server.log")).isEqualTo("b\n");
    }

    @Test
    void writesFromInterruptedThread() throws IOException {
        HourlyFile file = file();
        Thread.currentThread().interrupt();
        try {
            write(file, "a", "2026-11-22T08:10:00Z");
            write(file, "b", "2026-11-22T08:10:00Z");
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
        assertThat(content("server.log")).isEqualTo("a\nb\n");
    }

    @Test
    void retriesOpenAfterFailure() throws IOException {
        Path path = Files.createDirectory(directory.resolve("server.log"));
        HourlyFile file = file();
        assertThatThrownBy(() -> write(file, "a", "2026-11-22T08:10:00Z"))
                .isInstanceOf(IOException.class);

        Files.delete(path);
        write(file, "b", "2026-11-22T08:11:00Z");

        assertThat(content("server.log")).isEqualTo("b\n");
    }

    private HourlyFile file() {
        var file = new HourlyFile(directory.resolve("server.log"), BERLIN, renameFailures::add);
        opened.add(file);
        return file;
    }

    private static void write(HourlyFile file, String line, String time) throws IOException {
        file.write((line + "\n").getBytes(UTF_8), Instant.parse(time));
    }

    private List<String> names() throws IOException {
        try (var files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    private String content(String name) throws IOException {
        return Files.readString(directory.resolve(name));
    }
}
