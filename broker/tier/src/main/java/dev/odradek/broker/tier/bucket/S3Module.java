package dev.odradek.broker.tier.bucket;

import dev.odradek.base.disk.Disk;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.node.ModuleClassLoader;
import java.io.IOException;
import java.nio.file.Path;

/// Finds the module `broker/s3` and the AWS SDK, which are not on the node's class path. A node
/// without a bucket loads none of it. The SDK is not in the AOT cache either, where it would add 12
/// MB for every node, so the first remote read after a restart is slower.
///
/// The SDK's jars include a copy of SLF4J that discards everything: at debug level, the SDK's HTTP
/// client would log credentials.
final class S3Module {
    /// The system property that names the directory with the module's jar and its `lib` directory.
    /// The start script sets it.
    private static final String DIRECTORY_PROPERTY = "odradek.s3.jars";

    private S3Module() {}

    /// @throws InvalidSettingException if the jars are missing
    static ModuleClassLoader ofThisProcess(Disk disk) {
        String directory = System.getProperty(DIRECTORY_PROPERTY);
        if (directory == null) {
            throw missing(
                    "this broker was not started by Odradek's scripts and has no S3 client. Use "
                            + BucketSettings.ROOT
                            + " instead");
        }
        return of(disk, Path.of(directory));
    }

    static ModuleClassLoader of(Disk disk, Path directory) {
        try {
            ModuleClassLoader loader = ModuleClassLoader.of("s3", disk, directory);
            if (loader == null) {
                throw missing(
                        "the S3 client is missing from "
                                + directory
                                + ". Reinstall Odradek, or run mvn package -DskipTests in a clone");
            }
            return loader;
        } catch (IOException e) {
            throw missing("the S3 client cannot be read: " + e);
        }
    }

    private static InvalidSettingException missing(String reason) {
        return new InvalidSettingException(S3Settings.BUCKET + " is set, but " + reason);
    }
}
