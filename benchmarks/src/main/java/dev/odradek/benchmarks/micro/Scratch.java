package dev.odradek.benchmarks.micro;

import dev.odradek.base.disk.RealDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Temporary directories for the files of a running benchmark.
final class Scratch {
    private Scratch() {}

    /// @param part the name of the microbenchmark
    static Path directory(String part) throws IOException {
        return Files.createTempDirectory("odradek-microbenchmark-" + part + "-");
    }

    static void delete(Path directory) throws IOException {
        new RealDisk().deleteTree(directory);
    }
}
