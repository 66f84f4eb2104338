package dev.odradek.broker.format;

import dev.odradek.base.disk.Disk;
import dev.odradek.broker.format.SchemaCompiler.Source;
import dev.odradek.broker.node.ModuleClassLoader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Provides the compiler of each format. Those for Avro and Protobuf are in the module
/// `broker/schema`, which is not on the node's class path and is loaded for the first schema that
/// needs it.
///
/// Thread-safe.
public final class SchemaCompilers {
    private static final Logger log =
            LoggerFactory.getLogger("dev.odradek.broker.console.registry.SchemaCompilers");

    /// The system property that names the directory with the module's jar and its `lib` directory.
    /// The start script sets it.
    private static final String DIRECTORY_PROPERTY = "odradek.schema.jars";

    private final Disk disk;
    private @Nullable ModuleClassLoader loader;

    public SchemaCompilers(Disk disk) {
        this.disk = disk;
    }

    public SchemaCompiler of(SchemaType type) {
        return switch (type) {
            case AVRO -> sources -> compile("AvroCompiler", sources);
            case PROTOBUF -> sources -> compile("ProtobufCompiler", sources);
            case JSON -> _ -> JsonPayload::read;
        };
    }

    /// Avro looks for extensions through the context class loader, where it must not find those of
    /// plug-ins.
    private PayloadReader compile(String className, List<Source> sources) {
        Thread thread = Thread.currentThread();
        ClassLoader previous = thread.getContextClassLoader();
        try {
            ModuleClassLoader module = loader();
            thread.setContextClassLoader(module);
            return module.moduleClass(className)
                    .asSubclass(SchemaCompiler.class)
                    .getConstructor()
                    .newInstance()
                    .compile(sources);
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

    private synchronized ModuleClassLoader loader() throws IOException {
        if (loader == null) {
            String directory = System.getProperty(DIRECTORY_PROPERTY);
            if (directory == null) {
                throw new DecodingException(
                        "this broker was not started by Odradek's scripts and has no libraries for"
                                + " Avro and Protobuf");
            }
            loader = ModuleClassLoader.of("schema", disk, Path.of(directory));
            if (loader == null) {
                throw new IOException("They are missing from " + directory);
            }
        }
        return loader;
    }
}
