package dev.odradek.testing;

import dev.odradek.testing.host.BrokerHost;
import java.io.IOException;
import java.io.InputStream;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.security.ProtectionDomain;
import java.util.Collections;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.jspecify.annotations.Nullable;

/// Loads the broker and its libraries from inside this module's jar, isolated from the test class
/// path, so that the tests' versions of the same libraries, such as Netty, never conflict with the
/// broker's.
///
/// The jar holds each library in its own directory:
///
/// ```
///   META-INF/odradek/<library>/<package>/<class>.classdata
///   META-INF/odradek/<library>/<resource>
/// ```
///
/// Everything else comes from the test class path: the JDK, SLF4J and the types that both sides
/// share.
///
/// Vulnerability scanners miss the renamed classes. The release's SBOM has the libraries' versions.
final class BrokerClasses extends ClassLoader {
    static {
        registerAsParallelCapable();
    }

    private static final String DIRECTORY = "META-INF/odradek/";
    private static final String SERVICES = "META-INF/services/";
    private static final String CLASS_SUFFIX = ".classdata";
    private static final String HOST_CLASS = "dev.odradek.testing.node.EmbeddedHost";

    /// Part of this module, but linked against the broker.
    private static final String NODE_PACKAGE = "dev.odradek.testing.node.";

    private final JarFile jar;
    private final URL location;
    private final ProtectionDomain domain;
    private final Map<String, JarEntry> entries;

    private BrokerClasses(JarFile jar, CodeSource source) {
        super("odradek", BrokerClasses.class.getClassLoader());
        this.jar = jar;
        this.location = source.getLocation();
        this.domain = new ProtectionDomain(source, null, this, null);
        this.entries = entries(jar);
    }

    /// Indexes the jar entries by their name within their library.
    private static Map<String, JarEntry> entries(JarFile jar) {
        Map<String, JarEntry> found = new HashMap<>();
        for (JarEntry entry : Collections.list(jar.entries())) {
            String name = entry.getName();
            int library = name.startsWith(DIRECTORY) ? name.indexOf('/', DIRECTORY.length()) : -1;
            if (library > 0 && !entry.isDirectory()) {
                found.putIfAbsent(name.substring(library + 1), entry);
            }
        }
        return found;
    }

    /// Holds one class loader for the life of the JVM, so that later clusters reuse classes that
    /// are already loaded and JIT-compiled.
    private static final class LoaderHolder {
        static final ClassLoader LOADER = find();

        private static ClassLoader find() {
            CodeSource source = BrokerClasses.class.getProtectionDomain().getCodeSource();
            try {
                Path path = Path.of(source.getLocation().toURI());
                // In Odradek's own build, the broker's classes are on the regular class path.
                return Files.isDirectory(path)
                        ? BrokerClasses.class.getClassLoader()
                        : new BrokerClasses(new JarFile(path.toFile()), source);
            } catch (IOException | URISyntaxException e) {
                throw new IllegalStateException(
                        "Failed to read the broker's classes from " + source.getLocation(), e);
            }
        }
    }

    static BrokerHost newHost() {
        try {
            return (BrokerHost)
                    Class.forName(HOST_CLASS, true, LoaderHolder.LOADER)
                            .getConstructor()
                            .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "The odradek-testing jar is incomplete: rebuild it or download it again", e);
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            JarEntry entry = entryOf(name);
            return entry == null ? super.loadClass(name, resolve) : define(name, entry);
        }
    }

    private @Nullable JarEntry entryOf(String className) {
        String path = className.replace('.', '/');
        return className.startsWith(NODE_PACKAGE)
                ? jar.getJarEntry(path + ".class")
                : entries.get(path + CLASS_SUFFIX);
    }

    private Class<?> define(String name, JarEntry entry) throws ClassNotFoundException {
        try (InputStream in = jar.getInputStream(entry)) {
            byte[] bytes = in.readAllBytes();
            return defineClass(name, bytes, 0, bytes.length, domain);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    /// A bundled resource hides any copy on the test class path, because Netty rejects a native
    /// library that it finds twice.
    @Override
    public @Nullable URL getResource(String name) {
        JarEntry entry = entries.get(name);
        if (entry == null) {
            return super.getResource(name);
        }
        try {
            return URI.create("jar:" + location + "!/" + entry.getName()).toURL();
        } catch (MalformedURLException e) {
            throw new IllegalStateException("Failed to build the URL of " + entry.getName(), e);
        }
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
        if (entries.containsKey(name)) {
            return Collections.enumeration(List.of(getResource(name)));
        }
        return isBundledService(name) ? Collections.emptyEnumeration() : super.getResources(name);
    }

    /// The tests' providers of such a service, such as logical types for Avro, implement another
    /// copy of its interface.
    private boolean isBundledService(String name) {
        return name.startsWith(SERVICES) && entryOf(name.substring(SERVICES.length())) != null;
    }
}
