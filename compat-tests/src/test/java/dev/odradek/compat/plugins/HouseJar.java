package dev.odradek.compat.plugins;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.example.HouseAgent;
import org.example.HouseCatalog;
import org.example.HouseLedger;
import org.example.HouseMetrics;
import org.example.HouseQuotas;
import org.example.HouseRules;
import org.example.HouseSecurity;
import org.example.Knock;
import org.example.SlowDirectory;

/// Packages the plug-ins in `org.example` as a jar, as a user would deploy them.
public final class HouseJar {
    private HouseJar() {}

    public static Path make(Path file) throws IOException {
        return make(file, HouseAgent.class);
    }

    /// @param agent the class that runs if the jar is used as a Java agent
    static Path make(Path file, Class<?> agent) throws IOException {
        List<Class<?>> types =
                new ArrayList<>(
                        List.of(
                                HouseAgent.class,
                                HouseCatalog.class,
                                HouseLedger.class,
                                HouseQuotas.class,
                                HouseRules.class,
                                HouseMetrics.class,
                                HouseSecurity.class,
                                Knock.class,
                                SlowDirectory.class));
        for (Class<?> outer : List.copyOf(types)) {
            types.addAll(List.of(outer.getDeclaredClasses()));
        }
        var manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", agent.getName());
        try (var jar = new JarOutputStream(Files.newOutputStream(file), manifest)) {
            for (Class<?> type : types) {
                String name = type.getName().replace('.', '/') + ".class";
                try (InputStream bytes = type.getResourceAsStream("/" + name)) {
                    jar.putNextEntry(new JarEntry(name));
                    Objects.requireNonNull(bytes, name).transferTo(jar);
                }
            }
        }
        return file;
    }
}
