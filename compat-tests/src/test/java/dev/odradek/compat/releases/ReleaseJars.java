package dev.odradek.compat.releases;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.odradek.compat.harness.KafkaRelease;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/// The schemas and classes of one Kafka release, isolated from those on the class path.
public final class ReleaseJars implements AutoCloseable {
    static final JsonMapper JSON =
            JsonMapper.builder().enable(JsonReadFeature.ALLOW_JAVA_COMMENTS).build();

    private final Map<String, MessageSchema> schemas = new TreeMap<>();
    private final URLClassLoader loader;

    public ReleaseJars(KafkaRelease release) throws IOException {
        List<URL> urls = new ArrayList<>();
        try (Stream<Path> jars = Files.list(release.jars())) {
            for (Path jar : jars.toList()) {
                String name = jar.getFileName().toString();
                if (name.startsWith("kafka")) {
                    readSchemas(jar);
                }
                // Without a logging back end, the release needs no logging configuration.
                if (!name.startsWith("log4j")) {
                    urls.add(jar.toUri().toURL());
                }
            }
        }
        loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    private void readSchemas(Path jar) throws IOException {
        try (var zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (entry.getName().matches("common/(message|metadata)/\\w+\\.json")) {
                    var schema = new MessageSchema(JSON.readTree(zip.getInputStream(entry)));
                    schemas.put(schema.name(), schema);
                }
            }
        }
    }

    /// Returns the schemas, sorted by name.
    Map<String, MessageSchema> schemas() {
        return schemas;
    }

    /// Returns a codec for the release's requests and responses.
    public MessageCodec codec() {
        return new MessageCodec(loader);
    }

    /// Returns the names of the release's broker and topic settings.
    public Set<String> settingNames() throws ReflectiveOperationException {
        Set<String> names = new TreeSet<>();
        for (Object settings : List.of(brokerSettings(), topicSettings())) {
            ((Set<?>) settings.getClass().getMethod("names").invoke(settings))
                    .forEach(name -> names.add(name.toString()));
        }
        return names;
    }

    /// Returns the stable levels that the release's controllers support, by feature name.
    Map<String, String> features() throws ReflectiveOperationException {
        // The method has been renamed, and has gained a parameter that enables unstable levels.
        Method defaults =
                Stream.of(load("controller.QuorumFeatures").getMethods())
                        .filter(method -> method.getName().matches("default.*FeatureMap"))
                        .findFirst()
                        .orElseThrow();
        Object ranges =
                defaults.getParameterCount() == 0
                        ? defaults.invoke(null)
                        : defaults.invoke(null, false);
        Map<String, String> features = new TreeMap<>();
        ((Map<?, ?>) ranges)
                .forEach((name, range) -> features.put(name.toString(), range.toString()));
        return features;
    }

    /// Returns the `ConfigDef` of a broker.
    Object brokerSettings() throws ReflectiveOperationException {
        return callScalaObject("kafka.server.KafkaConfig", "configDef");
    }

    /// Returns the `ConfigDef` of a topic.
    Object topicSettings() throws ReflectiveOperationException {
        try {
            return load("storage.internals.log.LogConfig").getMethod("configDefCopy").invoke(null);
        } catch (ClassNotFoundException _) {
            return callScalaObject("kafka.log.LogConfig", "configDefCopy");
        }
    }

    private Object callScalaObject(String name, String method) throws ReflectiveOperationException {
        Class<?> type = loader.loadClass(name + "$");
        return type.getMethod(method).invoke(type.getField("MODULE$").get(null));
    }

    /// @param name relative to `org.apache.kafka`
    Class<?> load(String name) throws ClassNotFoundException {
        return loader.loadClass("org.apache.kafka." + name);
    }

    @Override
    public void close() throws IOException {
        loader.close();
    }
}
