package dev.odradek.broker.s3;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.text.LogText;
import dev.odradek.broker.config.setting.Password;
import dev.odradek.broker.tier.bucket.S3Settings;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.utils.SdkAutoCloseable;
import software.amazon.awssdk.utils.builder.Buildable;

/// Supplies credentials from the configured source, and removes them from error messages.
/// Thread-safe.
final class Credentials implements AwsCredentialsProvider {
    /// The source has no credentials. The message completes "... failed: ".
    static final class Missing extends RuntimeException {
        Missing(String message) {
            super(message, null, false, false);
        }
    }

    /// The parts of the default chain's error that are always the same: its list of providers, and
    /// the two that look for static keys.
    private static final Pattern CHAIN_PREAMBLE =
            Pattern.compile("(?s)^.*EnvironmentVariableCredentialsProvider\\(\\): .*?\\)\\., ");

    private final AwsCredentialsProvider provider;
    private final String source;

    /// The current and the previous credentials, which requests in flight may still use.
    private volatile List<AwsCredentials> recent = List.of();

    private Credentials(AwsCredentialsProvider provider, String source) {
        this.provider = provider;
        this.source = source;
    }

    static Credentials of(S3Settings settings, Disk disk, Consumer<String> warnings)
            throws StoreException {
        S3Settings.Keys keys = settings.keys();
        if (keys != null) {
            Password token = keys.sessionToken();
            AwsCredentials fixed =
                    create(
                            keys.accessKeyId().secret(),
                            keys.secretKey().secret(),
                            token == null ? "" : token.secret());
            return new Credentials(
                    () -> fixed, S3Settings.ACCESS_KEY_ID + " and " + S3Settings.SECRET_KEY);
        }
        Path file = settings.credentialsFile();
        if (file != null) {
            return new Credentials(new CredentialsFile(disk, file, warnings), file.toString());
        }
        String className = settings.providerClass();
        if (className != null) {
            return new Credentials(instantiate(className), className);
        }
        return new Credentials(
                DefaultCredentialsProvider.builder().build(), "the default AWS credentials chain");
    }

    /// @param sessionToken empty if there is none
    static AwsCredentials create(String accessKeyId, String secretKey, String sessionToken) {
        return sessionToken.isEmpty()
                ? AwsBasicCredentials.create(accessKeyId, secretKey)
                : AwsSessionCredentials.create(accessKeyId, secretKey, sessionToken);
    }

    private static AwsCredentialsProvider instantiate(String className) throws StoreException {
        try {
            Class<? extends AwsCredentialsProvider> type =
                    classPathLoader().loadClass(className).asSubclass(AwsCredentialsProvider.class);
            for (String name : List.of("create", "builder")) {
                for (Method factory : type.getMethods()) {
                    if (factory.getName().equals(name)
                            && factory.getParameterCount() == 0
                            && Modifier.isStatic(factory.getModifiers())) {
                        Object created = factory.invoke(null);
                        return (AwsCredentialsProvider)
                                (created instanceof Buildable builder ? builder.build() : created);
                    }
                }
            }
            return type.getConstructor().newInstance();
        } catch (ReflectiveOperationException
                | MalformedURLException
                | RuntimeException
                | LinkageError e) {
            Throwable cause = e instanceof InvocationTargetException ? e.getCause() : e;
            throw new StoreException(
                    Kind.MISCONFIGURED,
                    LogText.line(
                            "Cannot create "
                                    + S3Settings.PROVIDER_CLASS
                                    + " "
                                    + className
                                    + ": "
                                    + cause
                                    + ". It must be an AwsCredentialsProvider of the SDK or on the CLASSPATH, with a static create()"
                                    + " or builder() method or a constructor without parameters"));
        }
    }

    /// Returns a loader that finds custom classes on the class path, and links them with this SDK.
    private static ClassLoader classPathLoader() throws MalformedURLException {
        var urls = new ArrayList<URL>();
        for (String entry :
                System.getProperty("java.class.path", "")
                        .split(System.getProperty("path.separator"), -1)) {
            if (!entry.isEmpty()) {
                urls.add(Path.of(entry).toUri().toURL());
            }
        }
        return new URLClassLoader(urls.toArray(URL[]::new), Credentials.class.getClassLoader());
    }

    @Override
    public AwsCredentials resolveCredentials() {
        AwsCredentials current;
        try {
            current = provider.resolveCredentials();
        } catch (RuntimeException e) {
            String reason =
                    CHAIN_PREAMBLE
                            .matcher(Objects.toString(e.getMessage(), e.toString()))
                            .replaceFirst("[");
            throw new Missing("no credentials from " + source + ": " + reason);
        }
        List<AwsCredentials> known = recent;
        if (!known.contains(current)) {
            recent = known.isEmpty() ? List.of(current) : List.of(current, known.getFirst());
        }
        return current;
    }

    /// Names the setting, file or class from which the credentials come.
    String source() {
        return source;
    }

    /// Returns the text with all recently used keys and tokens hidden.
    String hiddenIn(String text) {
        String hidden = text;
        for (AwsCredentials each : recent) {
            String token =
                    each instanceof AwsSessionCredentials session ? session.sessionToken() : null;
            for (String secret : Arrays.asList(token, each.secretAccessKey(), each.accessKeyId())) {
                if (secret != null && !secret.isEmpty()) {
                    hidden = hidden.replace(secret, Password.HIDDEN);
                }
            }
        }
        return hidden;
    }

    /// Stops the threads that refresh credentials, if the provider has any.
    void close() {
        if (provider instanceof SdkAutoCloseable closeable) {
            closeable.close();
        }
    }
}
