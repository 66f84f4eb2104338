package dev.odradek.broker.plugin;

import dev.odradek.broker.config.file.LocalPath;
import dev.odradek.broker.config.setting.InvalidSettingException;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Loads a plug-in that has a class path of its own. Its classes and resources take precedence over
/// those of Kafka's jars, so it can bring other versions of the same libraries.
final class ChildFirstLoader extends URLClassLoader {
    static {
        registerAsParallelCapable();
    }

    private static final String WILDCARD = "/*";

    private ChildFirstLoader(List<URL> locations, ClassLoader parent) {
        super(locations.toArray(URL[]::new), parent);
    }

    /// @param setting the setting that contains `classPath`
    /// @param classPath jars, class directories and `directory/*` entries. As in Kafka, entries
    ///   that do not exist are ignored
    /// @throws InvalidSettingException if a directory cannot be listed
    static ChildFirstLoader of(String setting, String classPath, ClassLoader parent) {
        List<URL> locations = new ArrayList<>();
        try {
            for (String entry : classPath.split(File.pathSeparator)) {
                for (Path location : expand(setting, entry)) {
                    locations.add(location.toUri().toURL());
                }
            }
        } catch (IOException e) {
            throw InvalidSettingException.of(setting, classPath, "cannot be read: " + e);
        }
        return new ChildFirstLoader(locations, parent);
    }

    private static List<Path> expand(String setting, String entry) throws IOException {
        Path path = LocalPath.of(entry, "configuration " + setting);
        if (!entry.endsWith(WILDCARD)) {
            return !entry.isBlank() && Files.exists(path) ? List.of(path) : List.of();
        }
        Path directory = path.resolveSibling(".");
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().matches("(?is).*\\.(jar|zip)"))
                    .map(Path::normalize)
                    .sorted()
                    .toList();
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            try {
                return loaded != null ? loaded : findClass(name);
            } catch (ClassNotFoundException _) {
                return getParent().loadClass(name);
            }
        }
    }

    @Override
    public @Nullable URL getResource(String name) {
        URL own = findResource(name);
        return own != null ? own : getParent().getResource(name);
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
        List<URL> all = Collections.list(findResources(name));
        all.addAll(Collections.list(getParent().getResources(name)));
        return Collections.enumeration(all);
    }
}
