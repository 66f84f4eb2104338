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
import java.security.Security;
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

    /// Store types whose content is in the store file. For other types, such as PKCS11, the
    /// location must be set, but the file may be empty.
    private static final Set<String> FILE_TYPES = Set.of(PEM, "JKS", "JCEKS", "PKCS12");

    /// The type of in-memory stores, if the JVM has it. A JVM that is restricted to FIPS providers
    /// may not, and uses its default type instead.
    private static final String IN_MEMORY = "JKS";

    private final TlsSettings settings;
    private final Disk disk;

    /// The settings of one kind of store.
    private record StoreSettings(
            Setting<String> type,
            Setting<@Nullable String> location,
            Setting<@Nullable Password> password) {}

    private static final StoreSettings KEYS =
            new StoreSettings(
                    SslSettings.SSL_KEYSTORE_TYPE,
                    SslSettings.SSL_KEYSTORE_LOCATION,
                    SslSettings.SSL_KEYSTORE_PASSWORD);
    private static final StoreSettings TRUSTED =
            new StoreSettings(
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
                throw settings.invalid(KEYS.location(), KEYS.password() + " must also be set");
            }
            return new Keys(
                    open(KEYS, location),
                    (keyPassword == null ? password : keyPassword).secret().toCharArray(),
                    KEYS.location());
        }
        checkInlinePem(SslSettings.SSL_KEYSTORE_KEY, KEYS);
        if (key == null) {
            throw settings.invalid(
                    SslSettings.SSL_KEYSTORE_CERTIFICATE_CHAIN,
                    "ssl.keystore.key must also be set");
        }
        if (chain == null) {
            throw settings.invalid(
                    SslSettings.SSL_KEYSTORE_KEY,
                    "ssl.keystore.certificate.chain must also be set");
        }
        return pemKeys(SslSettings.SSL_KEYSTORE_KEY, key.secret(), chain.secret(), keyPassword);
    }

    /// Loads the truststore. Returns null if none is configured.
    ///
    /// @param isNeeded whether an empty store would make every connection fail
    @Nullable KeyStore trusted(boolean isNeeded) {
        Password certificates = settings.get(SslSettings.SSL_TRUSTSTORE_CERTIFICATES);
        if (certificates != null) {
            checkInlinePem(SslSettings.SSL_TRUSTSTORE_CERTIFICATES, TRUSTED);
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
                throw settings.invalid(
                        TRUSTED.location(),
                        settings.get(TRUSTED.password()) == null
                                ? "no certificate can be read without ssl.truststore.password"
                                : "it contains no certificate");
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(
                    e); // This is only thrown for a store that has not been loaded.
        }
        return store;
    }

    private boolean isPem(StoreSettings storeSettings) {
        return settings.get(storeSettings.type()).equalsIgnoreCase(PEM);
    }

    private @Nullable String location(StoreSettings storeSettings) {
        String location = settings.get(storeSettings.location());
        boolean hasPassword = settings.get(storeSettings.password()) != null;
        if (location == null && hasPassword) {
            throw settings.invalid(
                    storeSettings.password(), storeSettings.location() + " must also be set");
        }
        if (location != null && hasPassword && isPem(storeSettings)) {
            throw settings.invalid(
                    storeSettings.password(),
                    "PEM files have no store password: remove it, and use ssl.key.password for"
                            + " an encrypted key");
        }
        return location;
    }

    private void checkInlinePem(Setting<?> content, StoreSettings storeSettings) {
        if (!isPem(storeSettings)) {
            throw settings.invalid(content, "it requires " + storeSettings.type() + "=PEM");
        }
        if (settings.get(storeSettings.location()) != null) {
            throw settings.invalid(
                    storeSettings.location(),
                    "it conflicts with " + content + ": remove one of them");
        }
        if (settings.get(storeSettings.password()) != null) {
            throw settings.invalid(
                    storeSettings.password(),
                    "PEM stores have no store password: remove it, and use ssl.key.password for"
                            + " an encrypted key");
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
            throw settings.invalid(source, String.valueOf(e.getMessage()));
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
            throw settings.invalid(source, String.valueOf(e.getMessage()));
        }
    }

    /// Returns an empty in-memory store.
    static KeyStore inMemory() throws GeneralSecurityException, IOException {
        KeyStore store =
                KeyStore.getInstance(
                        Security.getAlgorithms("KeyStore").contains(IN_MEMORY)
                                ? IN_MEMORY
                                : KeyStore.getDefaultType());
        store.load(null, null);
        return store;
    }

    private byte[] read(StoreSettings storeSettings, String location) {
        Path path = LocalPath.of(location, "configuration " + storeSettings.location());
        String type = settings.get(storeSettings.type()).toUpperCase(Locale.ROOT);
        try {
            if (!FILE_TYPES.contains(type) && disk.exists(path) && disk.sizeBytes(path) == 0) {
                return new byte[0];
            }
            return SmallFile.read(disk, path);
        } catch (IOException e) {
            throw settings.invalid(storeSettings.location(), String.valueOf(e.getMessage()));
        }
    }

    private KeyStore open(StoreSettings storeSettings, String location) {
        byte[] content = read(storeSettings, location);
        Password password = settings.get(storeSettings.password());
        KeyStore store;
        try {
            store = KeyStore.getInstance(settings.get(storeSettings.type()));
        } catch (GeneralSecurityException _) {
            throw settings.invalid(
                    storeSettings.type(),
                    "this JVM does not support the store type; use JKS, PKCS12 or PEM, or add"
                            + " its provider to java.security");
        }
        try {
            store.load(
                    new ByteArrayInputStream(content),
                    password == null ? null : password.secret().toCharArray());
            return store;
        } catch (IOException e) {
            throw settings.invalid(
                    storeSettings.location(),
                    e.getCause() instanceof UnrecoverableKeyException
                            ? storeSettings.password() + " is incorrect"
                            : "the file is corrupt or not of type "
                                    + settings.get(storeSettings.type())
                                    + ": check "
                                    + storeSettings.type());
        } catch (GeneralSecurityException e) {
            throw settings.invalid(
                    storeSettings.location(), "the store could not be loaded: " + e.getMessage());
        }
    }
}
