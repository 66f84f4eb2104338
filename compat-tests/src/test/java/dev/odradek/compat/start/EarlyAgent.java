package dev.odradek.compat.start;

import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/// A Java agent that gets the platform MBean server at startup, as monitoring agents do.
public final class EarlyAgent {
    /// The system property that is set once the agent has run.
    static final String RAN_PROPERTY = "odradek.test.asked";

    private EarlyAgent() {}

    /// Called by the JVM before `main`.
    public static void premain(String arguments) {
        ManagementFactory.getPlatformMBeanServer();
        System.setProperty(RAN_PROPERTY, "true");
    }

    /// Writes the agent's jar.
    static Path jar(Path file) throws IOException {
        var manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", EarlyAgent.class.getName());
        String name = "/" + EarlyAgent.class.getName().replace('.', '/') + ".class";
        try (InputStream bytes = EarlyAgent.class.getResourceAsStream(name);
                var jar = new JarOutputStream(Files.newOutputStream(file), manifest)) {
            jar.putNextEntry(new JarEntry(name.substring(1)));
            Objects.requireNonNull(bytes, name).transferTo(jar);
        }
        return file;
    }
}
