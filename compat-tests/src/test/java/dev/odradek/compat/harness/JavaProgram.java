package dev.odradek.compat.harness;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/// Starts a main class of these tests in a small JVM, with Apache Kafka on its class path.
public final class JavaProgram {
    private JavaProgram() {}

    /// @param name see [Child#start]
    public static Child start(Path directory, String name, Class<?> main, String... arguments) {
        var command = new ArrayList<>(List.of(Home.java(), "-cp", Home.kafkaClassPath()));
        Collections.addAll(command, "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
        command.add(main.getName());
        Collections.addAll(command, arguments);
        return Child.start(directory, name, Map.of(), command);
    }
}
