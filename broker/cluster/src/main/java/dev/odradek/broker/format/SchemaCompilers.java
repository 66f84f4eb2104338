package dev.odradek.broker.format;

import dev.odradek.base.disk.Disk;
import dev.odradek.broker.node.ModuleClassLoader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Provides the compiler and the parser of each format. They are in the module `broker/schema`,
/// which is not on the node's class path and is loaded for the first schema that needs it.
///
/// Thread-safe.
public final class SchemaCompilers {
    private static final Logger log = LoggerFactory.getLogger(SchemaCompilers.class);

    /// The system property that names the directory with the module's jar and its `lib` directory.
    /// The start script sets it.
    private static final String DIRECTORY_PROPERTY = "odradek.schema.jars";

    private static final String PACKAGE = "dev.odradek.broker.schema.";

    private final Disk disk;
    private @Nullable ClassLoader loader;

    public SchemaCompilers(Disk disk) {
        this.disk = disk;
    }

    public SchemaCompiler of(SchemaType type) {
        return switch (type) {
            case AVRO -> compiler("AvroCompiler");
            case PROTOBUF -> compiler("ProtobufCompiler");
            case JSON -> _ -> JsonPayload::read;
        };
    }

    private SchemaCompiler compiler(String className) {
        return sources ->
                call(className, SchemaCompiler.class, compiler -> compiler.compile(sources));
    }

    public SchemaFormat format(SchemaType type) {
        String className =
                switch (type) {
                    case AVRO -> "AvroFormat";
                    case PROTOBUF -> "ProtobufFormat";
                    case JSON -> "JsonSchemaFormat";
                };
        return sources -> call(className, SchemaFormat.class, format -> format.parse(sources));
    }

    /// Avro looks for extensions through the context class loader, where it must not find those of
    /// plug-ins.
    private <T, R> R call(String className, Class<T> type, Function<T, R> action) {
        Thread thread = Thread.currentThread();
        ClassLoader previous = thread.getContextClassLoader();
        try {
            ClassLoader module = loader();
            thread.setContextClassLoader(module);
            return action.apply(
                    module.loadClass(PACKAGE + className)
                            .asSubclass(type)
                            .getConstructor()
                            .newInstance());
        } catch (StackOverflowError _) {
            // The libraries' parsers are recursive and have no limit of their own.
            throw new DecodingException("it is nested too deeply");
        } catch (IOException | ReflectiveOperationException | LinkageError e) {
            log.warn(
                    "Loading the libraries for Avro and Protobuf failed: {}. Reinstall Odradek, or"
                            + " run mvn package -DskipTests in a clone",
                    e.toString());
            throw new DecodingException(
                    "the libraries for Avro and Protobuf cannot be loaded; see the node's log");
        } finally {
            thread.setContextClassLoader(previous);
        }
    }

    private synchronized ClassLoader loader() throws IOException {
        if (loader == null) {
            String directory = System.getProperty(DIRECTORY_PROPERTY);
            loader =
                    directory == null
                            ? bundled()
                            : ModuleClassLoader.of("schema", disk, Path.of(directory));
            if (loader == null) {
                throw new IOException("They are missing from " + directory);
            }
        }
        return loader;
    }

    /// The test library bundles the module with the broker.
    private static ClassLoader bundled() {
        try {
            return Class.forName(
                            PACKAGE + "AvroFormat", false, SchemaCompilers.class.getClassLoader())
                    .getClassLoader();
        } catch (ClassNotFoundException _) {
            throw new DecodingException(
                    "this broker was not started by Odradek's scripts and has no libraries for"
                            + " Avro and Protobuf");
        }
    }
}
