package dev.odradek.broker.logging;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A logging configuration that the command line names, as the scripts of Kafka's users do.
///
/// @param location a file, a URL, or several with commas between
record LogConfiguration(String location) {
    /// As log4j reads them: the first that is there counts. The last is for files of log4j 1.
    private static final List<String> PROPERTIES =
            List.of("log4j2.configurationFile", "log4j.configurationFile", "log4j.configuration");

    private static final int DEFAULT_BYTES_MAX = 64 * 1024;

    private static final String BYTE_ORDER_MARK = "\u00ef\u00bb\u00bf"; // UTF-8's, read as Latin-1

    /// SHA-256 of all that is said in the configurations whose meaning [LogFiles] has built in:
    /// those that come with Odradek and with Kafka, while nobody has edited them.
    static final Set<String> DEFAULTS =
            Set.of(
                    // Odradek
                    "f1e2d26b740e04ec451368432ddf2685dffe0d730d49731feeabdf16288cf62e",
                    // Kafka 4.3.1
                    "ebef0bf35b699173d9155c6eb34082b68fc1d0008dd87957f2d5d4e3478b4f47",
                    // Kafka's trunk after that
                    "834aadda94781818de7246cf49723d20a941fe663e2251c7c1674caa840e9773",
                    // Kafka 3.4 to 3.9, log4j.properties
                    "6008067b516b8e5c11a506f537fe679ff3d8e9638887cefe80ca04259ca5df62");

    static @Nullable LogConfiguration ofThisProcess() {
        for (String property : PROPERTIES) {
            String location = System.getProperty(property);
            if (location != null && !location.isBlank()) {
                return new LogConfiguration(location.strip());
            }
        }
        return null;
    }

    /// Whether it says what a node does by itself, so that nothing need be loaded to read it.
    boolean isDefault() {
        Path file = file();
        if (file == null || !Files.isRegularFile(file)) {
            return false;
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(DEFAULT_BYTES_MAX);
            return content.length < DEFAULT_BYTES_MAX && DEFAULTS.contains(digest(content));
        } catch (IOException _) {
            // Whoever reads it in earnest says so.
            return false;
        }
    }

    /// Whether it is a file that is not there. Other names log4j looks up on the class path too.
    boolean isMissing() {
        Path file = file();
        return file != null
                && (location.startsWith("file:") || file.isAbsolute())
                && !location.contains(",")
                && Files.notExists(file);
    }

    /// What log4j does not say of a file that it cannot read: most editors show no encoding.
    ///
    /// @return a part of a sentence that goes on; empty when there is nothing to add
    String advice() {
        Path file = file();
        if (file == null || !Files.isRegularFile(file)) {
            return "";
        }
        try (InputStream in = Files.newInputStream(file)) {
            String start = new String(in.readNBytes(3), StandardCharsets.ISO_8859_1);
            boolean isUtf16 = start.startsWith("\u00ff\u00fe") || start.startsWith("\u00fe\u00ff");
            return isUtf16 || start.equals(BYTE_ORDER_MARK)
                    ? "; save it as UTF-8 without a byte-order mark"
                    : "";
        } catch (IOException e) {
            return "; " + e;
        }
    }

    /// Comments, empty lines and blanks at the ends of lines do not count.
    static String digest(byte[] content) {
        String text = new String(content, StandardCharsets.ISO_8859_1);
        if (text.startsWith(BYTE_ORDER_MARK)) {
            text = text.substring(BYTE_ORDER_MARK.length());
        }
        String said =
                text.lines()
                        .filter(line -> !line.isBlank() && !line.stripLeading().startsWith("#"))
                        .map(String::stripTrailing)
                        .collect(joining("\n"));
        try {
            byte[] digest =
                    MessageDigest.getInstance("SHA-256")
                            .digest(said.getBytes(StandardCharsets.ISO_8859_1));
            return HexFormat.of().formatHex(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every JVM has SHA-256", e);
        }
    }

    /// The one file it is; null when it is something else.
    private @Nullable Path file() {
        try {
            if (!location.startsWith("file:")) {
                return Path.of(location);
            }
            URI uri = URI.create(location);
            return Path.of(uri.getPath() == null ? uri.getSchemeSpecificPart() : uri.getPath());
        } catch (IllegalArgumentException _) {
            return null;
        }
    }
}
