package dev.odradek.broker.security.sasl.oauth;

import dev.odradek.base.disk.Disk;
import dev.odradek.broker.config.file.LocalPath;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.security.SmallFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;

/// A file that this node uses to obtain tokens, read again on each use. Only files listed in the
/// system property `org.apache.kafka.sasl.oauthbearer.allowed.files` are accessed. Source: Kafka
/// 4.3.1 ConfigurationUtils.
///
/// @param setting the setting that names the file, for error messages
record OAuthFile(Setting<?> setting, Path path, Disk disk) {
    private static final String ALLOWED_PROPERTY =
            "org.apache.kafka.sasl.oauthbearer.allowed.files";

    /// @throws InvalidSettingException if the file is not in the allow list
    static OAuthFile of(Setting<?> setting, String text, Disk disk) {
        Path path = LocalPath.of(text, "configuration " + setting).toAbsolutePath();
        boolean isAllowed =
                Arrays.stream(System.getProperty(ALLOWED_PROPERTY, "").split(","))
                        .anyMatch(each -> each.trim().equals(path.toString()));
        var file = new OAuthFile(setting, path, disk);
        if (!isAllowed) {
            throw new InvalidSettingException(
                    file.errorMessage(
                            "it must be listed in the system property " + ALLOWED_PROPERTY));
        }
        return file;
    }

    String read() throws IOException {
        try {
            return new String(SmallFile.read(disk, path), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw error(String.valueOf(e.getMessage()));
        }
    }

    /// @param reason the reason, including how to fix it
    IOException error(String reason) {
        return new IOException(errorMessage(reason));
    }

    private String errorMessage(String reason) {
        return setting + "=" + path + " cannot be used: " + reason;
    }
}
