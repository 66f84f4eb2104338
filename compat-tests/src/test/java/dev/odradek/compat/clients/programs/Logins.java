package dev.odradek.compat.clients.programs;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;

/// Tries one login after another, with a record for each that succeeds. The arguments are the files
/// with the producers' properties. Prints a line for each: the name of its file, and `acknowledged`
/// or why it was not.
public final class Logins {
    private Logins() {}

    /// Has nothing newer than Java 17.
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
