package dev.odradek.compat.clients.programs;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;

/// Authenticates with each producer configuration in turn and produces a record. The arguments are
/// properties files. Prints one line per file: its name, and `acknowledged` or the error.
public final class Logins {
    private Logins() {}

    /// Must compile for Java 17.
    public static void main(String[] files) throws IOException {
        for (String file : files) {
            Path path = Path.of(file);
            var task = new Properties();
            try (Reader reader = Files.newBufferedReader(path)) {
                task.load(reader);
            }
            String outcome;
            try {
                new Produce().apply(task);
                outcome = "acknowledged";
            } catch (RuntimeException e) {
                outcome = e.toString();
            }
            System.out.println(path.getFileName() + ": " + outcome);
        }
    }
}
