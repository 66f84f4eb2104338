package dev.odradek.compat.scale;

import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Vitals;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/// Runs [LockCountAgent] in a node.
record LockCounts(Node node) {
    private static final int FRAMES_SHOWN = 7;

    /// One lock or monitor.
    record Lock(long acquisitions, int threads, List<String> stack) {
        private static Lock parse(String line) {
            List<String> words = List.of(line.split(" ", -1));
            // The first frame is the agent's.
            return new Lock(
                    Long.parseLong(words.get(0)),
                    Integer.parseInt(words.get(1)),
                    words.stream().skip(3).limit(FRAMES_SHOWN).toList());
        }
    }

    /// Writes the agent's jar, and returns the JVM options that load it.
    String install() throws IOException {
        var manifest = new Manifest();
        Attributes attributes = manifest.getMainAttributes();
        attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        attributes.putValue("Premain-Class", LockCountAgent.class.getName());
        attributes.putValue("Agent-Class", LockCountAgent.class.getName());
        attributes.putValue("Can-Retransform-Classes", "true");
        try (var out = new JarOutputStream(Files.newOutputStream(jar()), manifest)) {
            for (Class<?> type : LockCountAgent.class.getNestMembers()) {
                String name = type.getName().replace('.', '/') + ".class";
                try (InputStream bytes = type.getResourceAsStream("/" + name)) {
                    out.putNextEntry(new JarEntry(name));
                    Objects.requireNonNull(bytes, name).transferTo(out);
                }
            }
        }
        return "-XX:+EnableDynamicAgentLoading -Xbootclasspath/a:%1$s -javaagent:%1$s"
                .formatted(jar());
    }

    /// Returns the locks that several threads have acquired since the last call, the busiest first.
    List<Lock> take() throws IOException {
        Path file = jar().resolveSibling("lock-counts.txt");
        Files.deleteIfExists(file);
        Vitals.of(node.process().pid()).jcmd("JVMTI.agent_load " + jar() + " " + file);
        return Files.readAllLines(file).stream()
                .map(Lock::parse)
                .filter(lock -> lock.threads() > 1)
                .sorted(Comparator.comparingLong(Lock::acquisitions).reversed())
                .toList();
    }

    private Path jar() {
        return node.directory().resolve("lock-counts.jar").toAbsolutePath();
    }
}
