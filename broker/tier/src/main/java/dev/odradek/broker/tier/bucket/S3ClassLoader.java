package dev.odradek.broker.tier.bucket;

import dev.odradek.base.disk.Disk;
import dev.odradek.broker.config.setting.InvalidSettingException;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Loads the module `broker/s3` and the AWS SDK, which are not on the node's class path.
///
/// The SDK sees only its own jars, so another version of it on the class path does no harm. That
/// includes a copy of SLF4J that discards everything: at debug level, the SDK's HTTP client would
/// log credentials.
final class S3ClassLoader extends URLClassLoader {
    static {
        registerAsParallelCapable();
    }

    /// The system property that names the directory with the module's jar and its `lib` directory.
    /// The start script sets it.
    private static final String DIRECTORY_PROPERTY = "odradek.s3.jars";

    static final String MODULE_PACKAGE = "dev.odradek.broker.s3.";

    private S3ClassLoader(List<URL> jars) {
        super("s3", jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    /// @throws InvalidSettingException if the jars are missing
    static S3ClassLoader ofThisProcess(Disk disk) {
        String directory = System.getProperty(DIRECTORY_PROPERTY);
        if (directory == null) {
            throw missing(
                    "this broker was not started by Odradek's scripts and has no S3 client. Use "
                            + BucketSettings.ROOT
                            + " instead");
        }
        return of(disk, Path.of(directory));
    }

    static S3ClassLoader of(Disk disk, Path directory) {
        try {
            List<URL> jars = jars(disk, directory);
            List<URL> libraries = jars(disk, directory.resolve("lib"));
            if (jars.isEmpty() || libraries.isEmpty()) {
                throw missing(
                        "the S3 client is missing from "
                                + directory
                                + ". Reinstall Odradek, or run mvn package -DskipTests in a clone");
            }
            jars.addAll(libraries);
            return new S3ClassLoader(jars);
        } catch (IOException e) {
            throw missing("the S3 client cannot be read: " + e);
        }
    }

    private static List<URL> jars(Disk disk, Path directory) throws IOException {
        var jars = new ArrayList<URL>();
        if (disk.isDirectory(directory)) {
            for (String name : disk.list(directory)) {
                if (name.endsWith(".jar")) {
                    jars.add(directory.resolve(name).toUri().toURL());
                }
            }
        }
        return jars;
    }

    private static InvalidSettingException missing(String reason) {
        return new InvalidSettingException(S3Settings.BUCKET + " is set, but " + reason);
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        return name.startsWith("dev.odradek.") && !name.startsWith(MODULE_PACKAGE)
                ? S3ClassLoader.class.getClassLoader().loadClass(name)
                : super.loadClass(name, resolve);
    }
}
