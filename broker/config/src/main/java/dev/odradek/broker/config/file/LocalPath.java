package dev.odradek.broker.config.file;

import dev.odradek.broker.config.setting.InvalidSettingException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/// Parses file paths from settings and the command line.
public final class LocalPath {
    private LocalPath() {}

    /// @param origin the origin of the path for the error message, such as `configuration log.dirs`
    /// @throws InvalidSettingException if the text is not a valid path on this system
    public static Path of(String text, String origin) {
        try {
            return Path.of(text);
        } catch (InvalidPathException e) {
            boolean hasNul = text.indexOf('\0') >= 0;
            throw new InvalidSettingException(
                    "Invalid value "
                            + text
                            + " for "
                            + origin
                            + (hasNul
                                    ? ": a path must not contain a NUL character"
                                    : ": the locale of this process cannot encode these characters ("
                                            + System.getProperty("sun.jnu.encoding")
                                            + "); use a UTF-8 locale, such as LC_ALL=C.UTF-8"));
        }
    }
}
