package dev.odradek.broker.s3;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.FileStamp;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.tier.bucket.S3Settings;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Properties;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;

/// Credentials in a properties file, which is read again whenever it has changed. Its keys are the
/// names of the broker's settings, with or without `rsm.config.storage.`. Thread-safe.
final class CredentialsFile implements AwsCredentialsProvider {
    private static final String OPTIONAL_PREFIX = "rsm.config.storage.";

    private final Disk disk;
    private final Path file;
    private final Consumer<String> warnings;
    private @Nullable FileStamp loadedStamp;
    private @Nullable AwsCredentials loaded;
    private boolean hasWarned;

    CredentialsFile(Disk disk, Path file, Consumer<String> warnings) {
        this.disk = disk;
        this.file = file;
        this.warnings = warnings;
    }

    /// Keeps the previous credentials while the file is unusable, as it may be during a rewrite.
    @Override
    public synchronized AwsCredentials resolveCredentials() {
        try {
            FileStamp stamp = disk.stamp(file);
            if (loaded == null || !stamp.equals(loadedStamp)) {
                loaded = read();
                loadedStamp = stamp;
            }
            hasWarned = false;
            return loaded;
        } catch (IOException | IllegalArgumentException e) {
            String reason = e instanceof IOException ? e.toString() : e.getMessage();
            if (loaded == null) {
                throw SdkClientException.create(reason);
            }
            if (!hasWarned) {
                hasWarned = true;
                warnings.accept(
                        "Reloading "
                                + file
                                + " failed, so the previous credentials remain in use: "
                                + reason);
            }
            return loaded;
        }
    }

    private AwsCredentials read() throws IOException {
        var properties = new Properties();
        properties.load(new ByteArrayInputStream(disk.read(file)));
        String id = value(properties, S3Settings.ACCESS_KEY_ID);
        String secret = value(properties, S3Settings.SECRET_KEY);
        if (id.isEmpty() || secret.isEmpty()) {
            throw new IllegalArgumentException(
                    "the file must set "
                            + S3Settings.ACCESS_KEY_ID
                            + " and "
                            + S3Settings.SECRET_KEY);
        }
        return Credentials.create(id, secret, value(properties, S3Settings.SESSION_TOKEN));
    }

    private static String value(Properties properties, Setting<?> setting) {
        String shortName = setting.name().substring(OPTIONAL_PREFIX.length());
        return properties.getProperty(setting.name(), properties.getProperty(shortName, "")).trim();
    }
}
