package dev.odradek.broker;

import java.nio.file.Path;

/// Locates the files of this installation, for messages that refer to them.
public final class Installation {
    /// The system property with the directory that contains `bin/`. The scripts set it.
    private static final String HOME_PROPERTY = "odradek.home";

    private Installation() {}

    /// Returns the command that formats the directories of a properties file, without the cluster
    /// ID.
    public static String formatCommand(Path properties) {
        return path("bin/kafka-storage.sh") + " format -c " + properties;
    }

    /// Returns a path to a file of the installation that works from the working directory.
    public static String path(String relative) {
        String home = System.getProperty(HOME_PROPERTY);
        if (home == null || Path.of(home).equals(Path.of("").toAbsolutePath())) {
            return relative;
        }
        return Path.of(home, relative).toString();
    }
}
