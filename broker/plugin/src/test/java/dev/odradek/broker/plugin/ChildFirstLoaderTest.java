package dev.odradek.broker.plugin;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.example.UserManagers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChildFirstLoaderTest {
    private static final String CLASS_FILE = "org/example/UserManagers.class";

    private final ClassLoader parent = UserManagers.class.getClassLoader();

    @TempDir Path dir;

    @ParameterizedTest
    @ValueSource(strings = {"%s/*", "%s/own.JAR", "/missing/*::/missing.jar:%s/*"})
    void prefersItsOwnClassesAndResources(String classPath) throws Exception {
        try (ChildFirstLoader loader = overJar(classPath)) {
            assertThat(loader.loadClass(UserManagers.class.getName()).getClassLoader())
                    .isSameAs(loader);
            assertThat(loader.loadClass(getClass().getName())).isSameAs(getClass());
            assertThat(Collections.list(loader.getResources(CLASS_FILE)))
                    .containsExactly(loader.getResource(CLASS_FILE), parent.getResource(CLASS_FILE))
                    .doesNotHaveDuplicates();
        }
    }

    @Test
    void directoryWithoutWildcardDoesNotIncludeItsJars() throws Exception {
        try (ChildFirstLoader loader = overJar("%s")) {
            assertThat(loader.loadClass(UserManagers.class.getName())).isSameAs(UserManagers.class);
        }
    }

    private ChildFirstLoader overJar(String classPath) throws IOException {
        try (var jar = new JarOutputStream(Files.newOutputStream(dir.resolve("own.JAR")));
                InputStream bytes = requireNonNull(parent.getResourceAsStream(CLASS_FILE))) {
            jar.putNextEntry(new JarEntry(CLASS_FILE));
            bytes.transferTo(jar);
        }
        return ChildFirstLoader.of("class.path", classPath.formatted(dir), parent);
    }
}
