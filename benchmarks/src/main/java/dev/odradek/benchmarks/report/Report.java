package dev.odradek.benchmarks.report;

import dev.odradek.benchmarks.result.Results;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Produces the human-readable and machine-readable reports of a run.
public final class Report {
    private static final String MARKDOWN = "report.md";
    private static final String JSON = "results.json";

    private Report() {}

    /// Returns the content of `report.md`.
    public static String text(Results results) {
        return new MarkdownReport(new Comparison(results)).text();
    }

    /// Writes `report.md` and `results.json`, replacing existing files.
    ///
    /// @param directory the output directory, which is created if necessary
    /// @throws IOException if a file cannot be written
    public static void write(Results results, Path directory) throws IOException {
        Files.createDirectories(directory);
        Files.writeString(directory.resolve(MARKDOWN), text(results));
        Files.writeString(directory.resolve(JSON), new JsonReport(new Comparison(results)).text());
    }
}
