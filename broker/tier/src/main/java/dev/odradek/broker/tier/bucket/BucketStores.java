package dev.odradek.broker.tier.bucket;

import dev.odradek.base.check.Invariant;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.config.setting.InvalidSettingException;
import java.nio.file.Path;
import java.security.SecureRandom;

/// Creates the built-in store.
public final class BucketStores {
    private BucketStores() {}

    /// Creates the store that the settings name, without contacting it. The caller logs
    /// [BucketSettings#warnings].
    ///
    /// @throws InvalidSettingException if the settings name no store, a key pair cannot be read, or
    ///   this installation has no S3 client
    public static BucketStore open(BucketSettings settings, NodeEnvironment environment) {
        Invariant.check(
                settings.activeKeyPair() == null || environment.random() instanceof SecureRandom,
                "encryption keys come from a SecureRandom");
        // This may fail, so it precedes the store, which would have to be closed.
        var keyRing = new KeyRing(settings, environment.disk());
        return new BucketStore(
                objects(settings, environment),
                settings,
                keyRing,
                new ManifestCache(true),
                environment);
    }

    /// Creates a store over the given objects, such as simulated ones, and closes them with it.
    /// Encryption keys are only as unpredictable as the environment's random source.
    ///
    /// @throws InvalidSettingException if a key pair cannot be read
    public static BucketStore over(
            ObjectStore objects, BucketSettings settings, NodeEnvironment environment) {
        return new BucketStore(
                objects,
                settings,
                new KeyRing(settings, environment.disk()),
                new ManifestCache(false),
                environment);
    }

    private static ObjectStore objects(BucketSettings settings, NodeEnvironment environment) {
        S3Settings s3 = settings.s3();
        if (s3 != null) {
            return LazyS3Store.start(S3Module.ofThisProcess(environment.disk()), s3, environment);
        }
        Path root = settings.root();
        if (root != null) {
            return new DirectoryStore(environment.disk(), root);
        }
        throw new InvalidSettingException(
                "Tiered storage is enabled, but no store is configured: set "
                        + S3Settings.BUCKET
                        + " for S3, "
                        + BucketSettings.ROOT
                        + " for a directory, or remote.log.storage.manager.class.name for a plug-in");
    }
}
