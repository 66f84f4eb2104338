package dev.odradek.broker.config.file;

import dev.odradek.broker.config.setting.InvalidSettingException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/// Paths as people write them in settings and on the command line.
public final class LocalPath {
    private LocalPath() {}

    /// @param what it is of, such as `configuration log.dirs`
    /// @throws InvalidSettingException when no file can have that name here, with one line
    public static Path of(String text, String what) {
        try {
            return Path.of(text);
        } catch (InvalidPathException e) {
            boolean hasNul = text.indexOf('\0') >= 0;
            throw new InvalidSettingException(
                    "Invalid value "
                            + text
                            + " for "
                            + what
                            + (hasNul
                                    ? ": a path has no NUL character"
                                    : ": the locale of this process has no such characters ("
                                            + System.getProperty("sun.jnu.encoding")
                                            + "); start it in one with UTF-8, such as"
                                            + " LC_ALL=C.UTF-8"));
        }
    }
}
