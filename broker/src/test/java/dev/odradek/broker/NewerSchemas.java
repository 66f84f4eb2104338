package dev.odradek.broker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.BuildVersions;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/// Builds the product as if `kafka.version` had been raised: edits a copy of Kafka's schemas, runs
/// the generator on it, and compiles the sources that change. Needs the build output of `wire` and
/// its generator.
final class NewerSchemas {

    /// The key of an API that only the edited schemas define.
    static final short NEW_API_KEY = 999;

    private static final Path WIRE = Path.of("../wire");
    private static final String CLASS_PATH = System.getProperty("java.class.path");
    private static final Pattern VALID_VERSIONS =
            Pattern.compile("\"validVersions\": *\"(\\d+)(?:-(\\d+))?\"");

    private final Path schemas;
    private final Path sources;
    private final Path classes;

    private NewerSchemas(Path folder) {
        schemas = folder.resolve("schemas");
        sources = folder.resolve("sources");
        classes = folder.resolve("classes");
    }

    /// Returns a loader of all classes of this project, in which ApiVersions, Metadata,
    /// CreateTopics and Fetch have one more version, InitProducerId has no unstable version, and
    /// [#NEW_API_KEY] is defined. The new version of Metadata uses request header 3.
    ///
    /// @param folder an empty folder for the build
    static URLClassLoader build(Path folder) throws Exception {
        var build = new NewerSchemas(folder);
        build.editSchemas();
        build.generate();
        build.compileChangedSources();
        return build.loader();
    }

    private void editSchemas() throws IOException {
        Path released = WIRE.resolve("target/kafka-schemas");
        for (Path file : filesIn(released)) {
            Path copy = schemas.resolve(released.relativize(file));
            Files.createDirectories(copy.getParent());
            Files.copy(file, copy);
        }
        for (String api : List.of("ApiVersions", "Metadata", "CreateTopics", "Fetch")) {
            edit(api + "Request", NewerSchemas::withNextVersion);
            edit(api + "Response", NewerSchemas::withNextVersion);
        }
        edit("RequestHeader", NewerSchemas::withNextVersion);
        edit("MetadataRequest", NewerSchemas::withHeader3InHighestVersion);
        edit("InitProducerIdRequest", text -> withKey(text, "latestVersionUnstable", "false"));
        define("ParcelRequest", "request");
        define("ParcelResponse", "response");
    }

    private static String withNextVersion(String text) {
        Matcher valid = validVersions(text);
        String range = "\"%s-%d\"".formatted(valid.group(1), highest(valid) + 1);
        return withKey(text, "validVersions", range);
    }

    private static String withHeader3InHighestVersion(String text) {
        int highest = highest(validVersions(text));
        return withKey(
                text,
                "headerVersions",
                "{\"0-8\": \"1\", \"9-%d\": \"2\", \"%d+\": \"3\"}"
                        .formatted(highest - 1, highest));
    }

    /// Sets a top-level key of a schema. Of two equal keys, the generator reads the later one.
    private static String withKey(String text, String key, String json) {
        return text.substring(0, text.lastIndexOf('}')) + ", \"" + key + "\": " + json + "}";
    }

    private static Matcher validVersions(String text) {
        Matcher valid = VALID_VERSIONS.matcher(text);
        assertThat(valid.find(text.lastIndexOf("\"validVersions\""))).isTrue();
        return valid;
    }

    private static int highest(Matcher valid) {
        return Integer.parseInt(valid.group(valid.group(2) == null ? 1 : 2));
    }

    private void edit(String name, UnaryOperator<String> change) throws IOException {
        Files.writeString(schema(name), change.apply(Files.readString(schema(name))));
    }

    private void define(String name, String kind) throws IOException {
        Files.writeString(
                schema(name),
                """
                {"name": "%s", "type": "%s", "apiKey": %d, "listeners": ["broker", "controller"],
                 "validVersions": "0", "flexibleVersions": "0+",
                 "fields": [{"name": "Weight", "type": "int32", "versions": "0+"}]}
                """
                        .formatted(name, kind, NEW_API_KEY));
    }

    private Path schema(String name) {
        return schemas.resolve("kafka-clients/common/message/" + name + ".json");
    }

    private void generate() throws Exception {
        URL[] generator = {WIRE.resolve("generator/target/classes").toUri().toURL()};
        String[] arguments = {
            schemas.toString(), sources.toString(), BuildVersions.KAFKA, BuildVersions.ODRADEK
        };
        try (var loader = new URLClassLoader(generator, getClass().getClassLoader())) {
            loader.loadClass("dev.odradek.wire.generator.Generator")
                    .getMethod("main", String[].class)
                    .invoke(null, (Object) arguments);
        }
    }

    private void compileChangedSources() throws IOException {
        var arguments =
                new ArrayList<>(List.of("-proc:none", "-cp", CLASS_PATH, "-d", classes.toString()));
        Path released = WIRE.resolve("target/generated-sources/messages");
        for (Path file : filesIn(sources)) {
            Path before = released.resolve(sources.relativize(file));
            if (!Files.exists(before) || Files.mismatch(before, file) >= 0) {
                arguments.add(file.toString());
            }
        }
        var compiler = ToolProvider.getSystemJavaCompiler();
        assertThat(compiler.run(null, null, null, arguments.toArray(String[]::new))).isZero();
    }

    private URLClassLoader loader() throws IOException {
        var urls = new ArrayList<>(List.of(classes.toUri().toURL()));
        for (String entry : CLASS_PATH.split(File.pathSeparator, -1)) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        // Libraries are shared with the test, so that their native code is loaded only once.
        var libraries =
                new ClassLoader(getClass().getClassLoader()) {
                    @Override
                    protected Class<?> loadClass(String name, boolean resolve)
                            throws ClassNotFoundException {
                        if (name.startsWith("dev.odradek.")) {
                            throw new ClassNotFoundException(name);
                        }
                        return super.loadClass(name, resolve);
                    }
                };
        return new URLClassLoader(urls.toArray(URL[]::new), libraries);
    }

    private static List<Path> filesIn(Path folder) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(Files::isRegularFile).toList();
        }
    }
}
