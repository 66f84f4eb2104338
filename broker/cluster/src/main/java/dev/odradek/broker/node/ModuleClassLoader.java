package dev.odradek.broker.node;

import dev.odradek.base.disk.Disk;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Loads a module of the broker that is not on the node's class path, with its libraries.
///
/// The libraries see only their own jars and the JDK, so they cannot clash with other versions that
/// plug-ins bring. The module also sees the rest of the broker.
public final class ModuleClassLoader extends URLClassLoader {
    static {
        registerAsParallelCapable();
    }

    private final String modulePackage;

    private ModuleClassLoader(String module, List<URL> jars) {
        super(module, jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        this.modulePackage = "dev.odradek.broker." + module + ".";
    }

    /// @param module the module's directory under `broker/`, which is also the name of its package
    /// @param directory contains the module's jar, and its libraries in `lib`
    /// @return null if the jars are missing
    public static @Nullable ModuleClassLoader of(String module, Disk disk, Path directory)
            throws IOException {
        List<URL> jars = jars(disk, directory);
        List<URL> libraries = jars(disk, directory.resolve("lib"));
        if (jars.isEmpty() || libraries.isEmpty()) {
            return null;
        }
        jars.addAll(libraries);
        return new ModuleClassLoader(module, jars);
    }

    private static List<URL> jars(Disk disk, Path directory) throws IOException {
        var jars = new ArrayList<URL>();
        if (disk.isDirectory(directory)) {
            for (String name : disk.list(directory)) {
                if (name.endsWith(".jar")) {
                    jars.add(directory.resolve(name).toUri().toURL());
                }
            }
        }
        return jars;
    }

    /// Loads a class of the module's package.
    public Class<?> moduleClass(String simpleName) throws ClassNotFoundException {
        return loadClass(modulePackage + simpleName);
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        return name.startsWith("dev.odradek.") && !name.startsWith(modulePackage)
                ? ModuleClassLoader.class.getClassLoader().loadClass(name)
                : super.loadClass(name, resolve);
    }
}
