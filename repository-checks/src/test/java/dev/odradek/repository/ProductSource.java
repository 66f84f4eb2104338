package dev.odradek.repository;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// A source file of the product, or of the build's generator.
///
/// @param className the fully qualified name of its class
record ProductSource(String className, Path file) {
    private static final Path ROOT = Path.of("..");

    static List<ProductSource> all() throws Exception {
        var sources = new ArrayList<ProductSource>();
        for (String module : new SourceModule(ROOT).modules()) {
            Path root = ROOT.resolve(module).resolve("src/main/java");
            if (!module.matches("compat-tests.*|benchmarks") && Files.isDirectory(root)) {
                try (Stream<Path> files = Files.walk(root)) {
                    files.filter(Files::isRegularFile)
                            .filter(file -> !file.endsWith("package-info.java"))
                            .forEach(file -> sources.add(of(root, file)));
                }
            }
        }
        return sources;
    }

    private static ProductSource of(Path root, Path file) {
        String path = root.relativize(file).toString();
        return new ProductSource(path.replace(".java", "").replace('/', '.'), file);
    }

    String simpleName() {
        return className.substring(className.lastIndexOf('.') + 1);
    }

    String text() {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
