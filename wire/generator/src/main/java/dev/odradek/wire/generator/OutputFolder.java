package dev.odradek.wire.generator;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// The folder of generated sources. An unchanged file keeps its timestamp, so that it is not
/// recompiled. Files that were not written in this run are deleted at the end.
final class OutputFolder {

    private final Path folder;
    private final Set<Path> written = new HashSet<>();

    OutputFolder(Path folder) {
        this.folder = folder;
    }

    /// Writes a source file.
    ///
    /// @param javaPackage the package, such as `dev.odradek.wire.message`
    /// @param name the file name without `.java`
    void write(String javaPackage, String name, String text) throws IOException {
        Path file = folder.resolve(javaPackage.replace('.', '/')).resolve(name + ".java");
        if (!written.add(file)) {
            throw new IllegalArgumentException("Two schemas generate " + file);
        }
        if (Files.exists(file) && Files.readString(file).equals(text)) {
            return;
        }
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    /// Deletes the files left over from earlier runs.
    void deleteOthers() throws IOException {
        List<Path> stale;
        try (Stream<Path> files = Files.walk(folder)) {
            stale = files.filter(Files::isRegularFile).filter(f -> !written.contains(f)).toList();
        }
        for (Path file : stale) {
            Files.delete(file);
        }
    }
}
