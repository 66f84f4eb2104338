package dev.odradek.compat.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// An Odradek home directory for one test. `bin/`, `config/`, the built broker and the tools are
/// links into the checkout; `data/` and `logs/` are private.
///
/// @param path the home directory
public record ScratchHome(Path path) {
    /// Creates a home directory.
    ///
    /// @param name the name of the directory; files from an earlier run are deleted
    public static ScratchHome create(String name) {
        Path home = Home.work().resolve(name);
        Folders.deleteTree(home);
        try {
            Files.createDirectories(home);
            for (String linked : List.of("bin", "config", "broker", "tools")) {
                Files.createSymbolicLink(home.resolve(linked), Home.checkout().resolve(linked));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new ScratchHome(home);
    }

    /// The command line of a script in `bin/`.
    public List<String> script(String name, List<String> arguments) {
        var command = new ArrayList<String>();
        command.add(path.resolve("bin").resolve(name).toString());
        command.addAll(arguments);
        return command;
    }

    public Path data() {
        return path.resolve("data");
    }
}
