package dev.odradek.broker.s3;

import dev.odradek.broker.tier.bucket.BucketFixtures;
import dev.odradek.broker.tier.bucket.BucketSettings;
import dev.odradek.broker.tier.bucket.S3Settings;
import dev.odradek.broker.tier.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/// Creates S3 clients with made-up keys for a server on the loopback interface.
final class TestStores {
    static final String ACCESS_KEY = "made-up-access-key";
    static final String SECRET_KEY = "made-up-secret-key";
    static final String ACCESS_KEY_LINE = "storage.aws.access.key.id=" + ACCESS_KEY;
    static final String SECRET_KEY_LINE = "storage.aws.secret.access.key=" + SECRET_KEY;

    private TestStores() {}

    /// Keeps the SDK away from the instance metadata and from the profiles of the user who runs the
    /// tests.
    static void isolateSdk() {
        System.setProperty("aws.disableEc2Metadata", "true");
        System.setProperty("aws.configFile", "target/no-aws-config");
        System.setProperty("aws.sharedCredentialsFile", "target/no-aws-credentials");
    }

    /// Returns the settings of a bucket, without credentials.
    static List<String> location(int port) {
        isolateSdk();
        return List.of(
                "storage.s3.bucket.name=segments",
                "storage.s3.endpoint.url=http://127.0.0.1:" + port,
                "storage.s3.multipart.upload.part.size=" + 5 * BucketFixtures.MIB);
    }

    /// Returns the settings of a bucket with static keys, overridden by `more`.
    static Map<String, String> config(int port, String... more) {
        var lines = new ArrayList<>(location(port));
        lines.addAll(List.of(ACCESS_KEY_LINE, SECRET_KEY_LINE));
        return BucketFixtures.config(lines, more);
    }

    static S3Store open(Map<String, String> config, Consumer<String> warnings, long stallMs)
            throws StoreException {
        S3Settings settings = Objects.requireNonNull(BucketSettings.parse(config).s3());
        return new S3Store(settings, BucketFixtures.environment(), warnings, stallMs);
    }

    static S3Store open(Map<String, String> config) throws StoreException {
        return open(
                config,
                warning -> {
                    throw new AssertionError(warning);
                },
                TimedHttpClient.STALL_MS);
    }
}
