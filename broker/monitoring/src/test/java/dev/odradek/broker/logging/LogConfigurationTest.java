package dev.odradek.broker.logging;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogConfigurationTest {
    /// The configuration file that ships with the node. If it is edited, its digest in
    /// [LogConfiguration] must be updated.
    private static final Path SHIPPED = Path.of("../../config/log4j2.yaml").toAbsolutePath();

    @TempDir private Path directory;

    @Test
    void recognizesShippedFileByDigest() throws IOException {
        assertThat(LogConfiguration.DEFAULTS)
                .contains(LogConfiguration.digest(Files.readAllBytes(SHIPPED)));
        assertThat(isDefault(SHIPPED.toString())).isTrue();
        assertThat(isDefault("file:" + SHIPPED)).isTrue();
        assertThat(isDefault("file://" + SHIPPED)).isTrue();
    }

    @Test
    void digestIgnoresCommentsAndLineEndings() throws IOException {
        String text = Files.readString(SHIPPED);
        assertThat(isDefault(file("windows.yaml", "\ufeff" + text.replace("\n", "\r\n")))).isTrue();
        assertThat(isDefault(file("noted.yaml", "# mine\n\n" + text + "  \n"))).isTrue();
        assertThat(isDefault(file("edited.yaml", text.replace("WARN", "INFO")))).isFalse();
        assertThat(
                        isDefault(
                                file(
                                        "indented.yaml",
                                        text.replace("\n      level", "\n        level"))))
                .isFalse();
        String padding = "#".repeat(1000) + "\n";
        assertThat(isDefault(file("long.yaml", text + padding.repeat(70) + "more: 1"))).isFalse();
    }

    @Test
    void unreadableLocationIsNotDefault() {
        assertThat(isDefault(directory.resolve("none.yaml").toString())).isFalse();
        assertThat(isDefault("file:none.yaml")).isFalse();
        assertThat(isDefault("file:/a b%")).isFalse();
        assertThat(isDefault("a.yaml,b.yaml")).isFalse();
        assertThat(isDefault("classpath:log4j2.yaml")).isFalse();
        assertThat(isDefault(directory.toString())).isFalse();
        assertThat(isDefault("\0")).isFalse();
    }

    @Test
    void onlyFileLocationCanBeMissing() {
        assertThat(new LogConfiguration("file:none.yaml").isMissing()).isTrue();
        assertThat(new LogConfiguration(directory + "/none.yaml").isMissing()).isTrue();
        assertThat(new LogConfiguration(directory.toString()).isMissing()).isFalse();
        assertThat(new LogConfiguration("log4j.properties").isMissing()).isFalse();
        assertThat(new LogConfiguration("/a.yaml,/b.yaml").isMissing()).isFalse();
        assertThat(new LogConfiguration("classpath:a.yaml").isMissing()).isFalse();
    }

    @Test
    void hintsAtUnsupportedEncoding() throws IOException {
        Path file = directory.resolve("log4j2.properties");
        for (String marked :
                List.of("\u00ff\u00fea\u0000", "\u00fe\u00ff\u0000a", "\u00ef\u00bb\u00bfa")) {
            Files.write(file, marked.getBytes(ISO_8859_1));
            assertThat(new LogConfiguration(file.toString()).hint()).contains("save it as UTF-8");
        }
        Files.writeString(file, "a");
        assertThat(new LogConfiguration(file.toString()).hint()).isEmpty();
        assertThat(new LogConfiguration("classpath:a.yaml").hint()).isEmpty();
    }

    @Test
    void digestAcceptsBinaryContent() {
        assertThat(LogConfiguration.digest("\u0000\u00ff\n".getBytes(ISO_8859_1))).hasSize(64);
    }

    private String file(String name, String content) throws IOException {
        return Files.writeString(directory.resolve(name), content, UTF_8).toString();
    }

    private static boolean isDefault(String location) {
        return new LogConfiguration(location).isDefault();
    }
}
