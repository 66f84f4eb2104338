package dev.odradek.broker.security.tls;

import dev.odradek.base.disk.Disk;
import dev.odradek.broker.config.file.LocalPath;
import dev.odradek.broker.config.setting.Password;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.SslSettings;
import dev.odradek.broker.security.Pem;
import dev.odradek.broker.security.SmallFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Loads the keystore and the truststore of a listener, from files or from inline PEM settings.
/// Failures are reported as an [dev.odradek.broker.config.setting.InvalidSettingException] whose
/// message says how to fix them.
///
/// Source: Kafka DefaultSslEngineFactory.
final class StoreReader {
    private static final String PEM = "PEM";

    /// Store types whose content is in the file. For other types, such as PKCS11, the location is
    /// only a formality.
    private static final Set<String> FILE_TYPES = Set.of(PEM, "JKS", "JCEKS", "PKCS12");

    /// The type of in-memory stores.
    private static final String IN_MEMORY = "JKS";

    private final TlsSettings settings;
    private final Disk disk;

    /// The settings of one kind of store.
    private record Names(
            Setting<String> type,
            Setting<@Nullable String> location,
            Setting<@Nullable Password> password) {}

    private static final Names KEYS =
            new Names(
                    SslSettings.SSL_KEYSTORE_TYPE,
                    SslSettings.SSL_KEYSTORE_LOCATION,
                    SslSettings.SSL_KEYSTORE_PASSWORD);
    private static final Names TRUSTED =
            new Names(
                    SslSettings.SSL_TRUSTSTORE_TYPE,
                    SslSettings.SSL_TRUSTSTORE_LOCATION,
                    SslSettings.SSL_TRUSTSTORE_PASSWORD);

    /// Private keys with their certificates.
    ///
    /// @param password the password of the keys
    /// @param source the setting from which the keys were loaded
    record Keys(KeyStore store, char[] password, Setting<?> source) {}

    StoreReader(TlsSettings settings, Disk disk) {
        this.settings = settings;
        this.disk = disk;
    }

    /// Loads the keystore. Returns null if none is configured.
    @Nullable Keys keys() {
        Password key = settings.get(SslSettings.SSL_KEYSTORE_KEY);
        Password chain = settings.get(SslSettings.SSL_KEYSTORE_CERTIFICATE_CHAIN);
        Password keyPassword = settings.get(SslSettings.SSL_KEY_PASSWORD);
        if (key == null && chain == null) {
            String location = location(KEYS);
            if (location == null) {
                return null;
            }
            if (isPem(KEYS)) {
                String text = new String(read(KEYS, location), StandardCharsets.UTF_8);
                return pemKeys(KEYS.location(), text, text, keyPassword);
            }
            Password password = settings.get(KEYS.password());
            if (password == null) {
                throw settings.refusal(KEYS.location(), KEYS.password() + " must also be set");
            }
            return new Keys(
                    open(KEYS, location),
                    (keyPassword == null ? password : keyPassword).secret().toCharArray(),
                    KEYS.location());
        }
        inPropertiesOnly(SslSettings.SSL_KEYSTORE_KEY, KEYS);
        if (key == null) {
            throw settings.refusal(
                    SslSettings.SSL_KEYSTORE_CERTIFICATE_CHAIN, "ssl.keystore.key must also be set");
        }
        if (chain == null) {
            throw settings.refusal(
                    SslSettings.SSL_KEYSTORE_KEY, "ssl.keystore.certificate.chain must also be set");
        }
        return pemKeys(SslSettings.SSL_KEYSTORE_KEY, key.secret(), chain.secret(), keyPassword);
    }

    /// Loads the truststore. Returns null if none is configured.
    ///
    /// @param isNeeded whether an empty store would make every connection fail
    @Nullable KeyStore trusted(boolean isNeeded) {
        Password certificates = settings.get(SslSettings.SSL_TRUSTSTORE_CERTIFICATES);
        if (certificates != null) {
            inPropertiesOnly(SslSettings.SSL_TRUSTSTORE_CERTIFICATES, TRUSTED);
            return pemTrusted(SslSettings.SSL_TRUSTSTORE_CERTIFICATES, certificates.secret());
        }
        String location = location(TRUSTED);
        if (location == null) {
            return null;
        }
        if (isPem(TRUSTED)) {
            return pemTrusted(
                    TRUSTED.location(),
                    new String(read(TRUSTED, location), StandardCharsets.UTF_8));
        }
        KeyStore store = open(TRUSTED, location);
        try {
            if (isNeeded && store.size() == 0) {
                throw settings.refusal(
                        TRUSTED.location(),
                        settings.get(TRUSTED.password()) == null
                                ? "no certificate can be read without ssl.truststore.password"
                                : "it contains no certificate");
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e); // This is only thrown for a store that has not been loaded.
        }
        return store;
    }

    private boolean isPem(Names names) {
        return settings.get(names.type()).equalsIgnoreCase(PEM);
    }

    private @Nullable String location(Names names) {
        String location = settings.get(names.location());
        boolean hasPassword = settings.get(names.password()) != null;
        if (location == null && hasPassword) {
            throw settings.refusal(names.password(), names.location() + " must also be set");
        }
        if (location != null && hasPassword && isPem(names)) {
            throw settings.refusal(
                    names.password(),
                    "PEM files have no store password: remove it, and use ssl.key.password for" + " an encrypted key");
        }
        return location;
    }

    private void inPropertiesOnly(Setting<?> content, Names names) {
        if (!isPem(names)) {
            throw settings.refusal(content, "it requires " + names.type() + "=PEM");
        }
        if (settings.get(names.location()) != null) {
            throw settings.refusal(
                    names.location(), "it conflicts with " + content + ": remove one of them");
        }
        if (settings.get(names.password()) != null) {
            throw settings.refusal(
                    names.password(),
                    "PEM stores have no store password: remove it, and use ssl.key.password for" + " an encrypted key");
        }
    }

    private Keys pemKeys(
            Setting<?> source, String key, String chain, @Nullable Password keyPassword) {
        try {
            PrivateKey decoded = Pem.privateKey(key, keyPassword, SslSettings.SSL_KEY_PASSWORD);
            List<Certificate> certificates = Pem.certificates(chain);
            char[] none = {};
            KeyStore store = inMemory();
            store.setKeyEntry("kafka", decoded, none, certificates.toArray(new Certificate[0]));
            return new Keys(store, none, source);
        } catch (GeneralSecurityException | IOException e) {
            throw settings.refusal(source, String.valueOf(e.getMessage()));
        }
    }

    private KeyStore pemTrusted(Setting<?> source, String text) {
        try {
            KeyStore store = inMemory();
            for (Certificate certificate : Pem.certificates(text)) {
                store.setCertificateEntry("kafka" + store.size(), certificate);
            }
            return store;
        } catch (GeneralSecurityException | IOException e) {
            throw settings.refusal(source, String.valueOf(e.getMessage()));
        }
    }

    /// Returns an empty in-memory store.
    static KeyStore inMemory() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance(IN_MEMORY);
        store.load(null, null);
        return store;
    }

    private byte[] read(Names names, String location) {
        Path path = LocalPath.of(location, "configuration " + names.location());
        String type = settings.get(names.type()).toUpperCase(Locale.ROOT);
        try {
            if (!FILE_TYPES.contains(type) && disk.exists(path) && disk.sizeBytes(path) == 0) {
                return new byte[0];
            }
            return SmallFile.read(disk, path);
        } catch (IOException e) {
            throw settings.refusal(names.location(), String.valueOf(e.getMessage()));
        }
    }

    private KeyStore open(Names names, String location) {
        byte[] content = read(names, location);
        Password password = settings.get(names.password());
        KeyStore store;
        try {
            store = KeyStore.getInstance(settings.get(names.type()));
        } catch (GeneralSecurityException _) {
            throw settings.refusal(
                    names.type(),
                    "this JVM does not support the store type; use JKS, PKCS12 or PEM, or add" + " its provider to java.security");
        }
        try {
            store.load(
                    new ByteArrayInputStream(content),
                    password == null ? null : password.secret().toCharArray());
            return store;
        } catch (IOException e) {
            throw settings.refusal(
                    names.location(),
                    e.getCause() instanceof UnrecoverableKeyException
                            ? names.password() + " is incorrect"
                            : "the file is corrupt or not of type " + settings.get(names.type()) + ": check " + names.type());
        } catch (GeneralSecurityException e) {
            throw settings.refusal(names.location(), "the store could not be loaded: " + e.getMessage());
        }
    }
}
