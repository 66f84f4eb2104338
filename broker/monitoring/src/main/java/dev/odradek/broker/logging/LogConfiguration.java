package dev.odradek.broker.logging;

import static java.util.stream.Collectors.joining;

import dev.odradek.base.text.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A logging configuration named by a system property, as Kafka's start scripts set it.
///
/// @param location a file, a URL, or a comma-separated list of them
record LogConfiguration(String location) {
    /// The system properties that name a configuration, in log4j's order of precedence: the first
    /// that is set applies. The last is for log4j 1 files.
    private static final List<String> PROPERTIES =
            List.of("log4j2.configurationFile", "log4j.configurationFile", "log4j.configuration");

    private static final int DEFAULT_BYTES_MAX = 64 * 1024;

    private static final String BYTE_ORDER_MARK =
            "\u00ef\u00bb\u00bf"; // The UTF-8 byte-order mark, decoded as Latin-1.

    /// The SHA-256 digests of the configurations whose behavior [LogFiles] has built in: the
    /// unedited files shipped with Odradek and with Kafka.
    static final Set<String> DEFAULTS =
            Set.of(
                    // Odradek
                    "f1e2d26b740e04ec451368432ddf2685dffe0d730d49731feeabdf16288cf62e",
                    // Kafka 4.3.1
                    "ebef0bf35b699173d9155c6eb34082b68fc1d0008dd87957f2d5d4e3478b4f47",
                    // Kafka trunk after 4.3.1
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

    /// Whether the configuration matches the built-in behavior, so that log4j need not be loaded.
    boolean isDefault() {
        Path file = file();
        if (file == null || !Files.isRegularFile(file)) {
            return false;
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(DEFAULT_BYTES_MAX);
            return content.length < DEFAULT_BYTES_MAX && DEFAULTS.contains(digest(content));
        } catch (IOException _) {
            // The error is reported when the configuration is actually loaded.
            return false;
        }
    }

    /// Whether the location is a file that does not exist. Always false for a relative name,
    /// because log4j also looks that up on the class path.
    boolean isMissing() {
        Path file = file();
        return file != null
                && (location.startsWith("file:") || file.isAbsolute())
                && !location.contains(",")
                && Files.notExists(file);
    }

    /// Returns a hint about why the file cannot be parsed, such as a byte-order mark. Log4j does
    /// not report the encoding, and most editors do not show it.
    ///
    /// @return text to append to the error message; empty if there is no hint
    String hint() {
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

    /// Digests the content, ignoring comments, blank lines and trailing whitespace.
    static String digest(byte[] content) {
        String text = new String(content, StandardCharsets.ISO_8859_1);
        if (text.startsWith(BYTE_ORDER_MARK)) {
            text = text.substring(BYTE_ORDER_MARK.length());
        }
        String significant =
                text.lines()
                        .filter(line -> !line.isBlank() && !line.stripLeading().startsWith("#"))
                        .map(String::stripTrailing)
                        .collect(joining("\n"));
        return Sha256.hex(significant.getBytes(StandardCharsets.ISO_8859_1));
    }

    /// Returns the location as a path, or null if it is not a valid one.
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
