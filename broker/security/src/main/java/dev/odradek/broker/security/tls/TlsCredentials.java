package dev.odradek.broker.security.tls;

import dev.odradek.base.disk.Disk;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.SslSettings;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/// An immutable snapshot of a listener's keystore and truststore.
///
/// @param settings the settings with which the stores were loaded
/// @param keys null if the node presents no certificate
/// @param trusted validates the certificates of peers
/// @param hasExportableKeys whether private keys can be exported from the JDK's key managers
/// @param chains the certificate chain of each private key in the keystore
/// @param certificates the certificates in the keystore
public record TlsCredentials(
        TlsSettings settings,
        @Nullable KeyManagerFactory keys,
        TrustManagerFactory trusted,
        boolean hasExportableKeys,
        List<List<X509Certificate>> chains,
        List<KeyStoreCertificate> certificates) {

    /// The authentication type for validating a chain outside a handshake, where any key exchange
    /// is acceptable.
    private static final String ANY_KEY_EXCHANGE = "UNKNOWN";

    /// A certificate in the keystore.
    record KeyStoreCertificate(String alias, X509Certificate certificate) {
        Set<List<?>> names() throws CertificateException {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return new HashSet<>(names == null ? List.of() : names);
        }
    }

    /// How a node uses a listener's TLS settings.
    ///
    /// @param serves whether the node accepts connections on this listener
    /// @param connects whether the node connects to this listener on other nodes
    /// @param isInterBroker whether this is the inter-broker listener
    public record Use(boolean serves, boolean connects, boolean isInterBroker) {}

    /// Loads the stores and verifies that connections can be established with them.
    ///
    /// @throws InvalidSettingException if they cannot, with a one-line message that says how to fix
    ///   it
    static TlsCredentials read(TlsSettings settings, Use use, Disk disk, long nowMs) {
        settings.check();
        TlsCredentials credentials = load(settings, use, new StoreReader(settings, disk), nowMs);
        new JdkEngines(credentials).check();
        return credentials;
    }

    private static TlsCredentials load(
            TlsSettings settings, Use use, StoreReader reader, long nowMs) {
        StoreReader.Keys keys = reader.keys();
        KeyManagerFactory keyManagers = keyManagerFactory(settings);
        boolean needsKeyStore = TlsSettings.isStandard(keyManagers.getProvider());
        if (keys == null && needsKeyStore && use.serves()) {
            throw settings.invalid(
                    SslSettings.SSL_KEYSTORE_LOCATION,
                    "it is not set, but a TLS listener requires a private key and a certificate");
        }
        TlsSettings.ClientAuth clientAuth =
                use.serves() ? settings.clientAuth() : TlsSettings.ClientAuth.NONE;
        TrustManagerFactory trusted =
                trustManagers(
                        settings,
                        reader.trusted(
                                use.connects() || clientAuth == TlsSettings.ClientAuth.REQUIRED),
                        use.connects() || clientAuth != TlsSettings.ClientAuth.NONE);
        if (keys == null) {
            return new TlsCredentials(
                    settings,
                    needsKeyStore ? null : withoutStore(settings, keyManagers),
                    trusted,
                    true,
                    List.of(),
                    List.of());
        }
        try {
            boolean plain = KeyChecks.check(settings, keys, nowMs);
            keyManagers.init(keys.store(), keys.password());
            var credentials =
                    new TlsCredentials(
                            settings,
                            keyManagers,
                            trusted,
                            plain,
                            chains(keys.store()),
                            certificates(keys.store()));
            if (use.serves() && use.isInterBroker()) {
                credentials.checkTrustsOwnCertificate();
            }
            return credentials;
        } catch (UnrecoverableKeyException _) {
            boolean hasKeyPassword = settings.get(SslSettings.SSL_KEY_PASSWORD) != null;
            throw settings.invalid(
                    keys.source(),
                    hasKeyPassword
                            ? "ssl.key.password is incorrect"
                            : "the private key has a different password than the"
                                    + " keystore: set ssl.key.password");
        } catch (GeneralSecurityException e) {
            throw settings.invalid(keys.source(), "it cannot be used: " + e.getMessage());
        }
    }

    private static KeyManagerFactory keyManagerFactory(TlsSettings settings) {
        Setting<String> setting = SslSettings.SSL_KEYMANAGER_ALGORITHM;
        try {
            return KeyManagerFactory.getInstance(settings.get(setting));
        } catch (GeneralSecurityException _) {
            throw settings.invalid(
                    setting,
                    "this JVM does not support the algorithm; common values are SunX509"
                            + " and PKIX");
        }
    }

    /// Initializes a key manager without a keystore. A custom key manager, such as one for SPIFFE,
    /// may obtain its keys elsewhere.
    private static KeyManagerFactory withoutStore(TlsSettings settings, KeyManagerFactory factory) {
        try {
            factory.init(null, null);
            return factory;
        } catch (GeneralSecurityException e) {
            throw settings.invalid(
                    SslSettings.SSL_KEYMANAGER_ALGORITHM,
                    "initialization without ssl.keystore.location failed: " + e.getMessage());
        }
    }

    /// @param validatesPeers whether peer certificates are validated; if not, the JVM's large
    ///   default truststore is not loaded
    private static TrustManagerFactory trustManagers(
            TlsSettings settings, @Nullable KeyStore trusted, boolean validatesPeers) {
        Setting<String> setting = SslSettings.SSL_TRUSTMANAGER_ALGORITHM;
        TrustManagerFactory factory;
        try {
            factory = TrustManagerFactory.getInstance(settings.get(setting));
        } catch (GeneralSecurityException _) {
            throw settings.invalid(
                    setting, "this JVM does not support the algorithm; the common value is PKIX");
        }
        try {
            factory.init(trusted == null && !validatesPeers ? StoreReader.inMemory() : trusted);
            return factory;
        } catch (GeneralSecurityException | IOException e) {
            throw settings.invalid(
                    SslSettings.SSL_TRUSTSTORE_LOCATION, "it cannot be used: " + e.getMessage());
        }
    }

    private static List<List<X509Certificate>> chains(KeyStore store)
            throws GeneralSecurityException {
        List<List<X509Certificate>> chains = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            Certificate[] chain = store.getCertificateChain(alias);
            if (chain != null && chain.length > 0) {
                chains.add(Arrays.stream(chain).map(X509Certificate.class::cast).toList());
            }
        }
        return chains;
    }

    private static List<KeyStoreCertificate> certificates(KeyStore store)
            throws GeneralSecurityException {
        List<KeyStoreCertificate> certificates = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            if (store.getCertificate(alias) instanceof X509Certificate certificate) {
                certificates.add(new KeyStoreCertificate(alias, certificate));
            }
        }
        return certificates;
    }

    /// Verifies that the truststore trusts this broker's own certificate, because brokers
    /// authenticate each other with the same keystore and truststore. If the keystore has several
    /// keys, one trusted chain is enough.
    private void checkTrustsOwnCertificate() {
        String rejection = null;
        for (List<X509Certificate> chain : chains) {
            rejection = rejection(chain.toArray(X509Certificate[]::new));
            if (rejection == null) {
                return;
            }
        }
        throw settings.invalid(
                SslSettings.SSL_TRUSTSTORE_LOCATION,
                "this is the inter-broker listener, but its truststore does not trust the"
                        + " broker's own certificate ("
                        + rejection
                        + "): add the issuer to the truststore");
    }

    /// Returns the reason why another broker would reject `chain`, or null if it would accept it.
    private @Nullable String rejection(X509Certificate[] chain) {
        try {
            for (TrustManager manager : trusted.getTrustManagers()) {
                if (manager instanceof X509TrustManager trust) {
                    trust.checkServerTrusted(chain, ANY_KEY_EXCHANGE);
                    if (settings.clientAuth() != TlsSettings.ClientAuth.NONE) {
                        trust.checkClientTrusted(chain, ANY_KEY_EXCHANGE);
                    }
                }
            }
            return null;
        } catch (CertificateException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /// Whether the key manager, if there is one, is the JDK's own.
    public boolean hasStandardKeyManager() {
        return keys == null || TlsSettings.isStandard(keys.getProvider());
    }

    /// Returns the trust manager if it is the JDK's own. Returns null for a custom trust manager,
    /// because a custom one may stop trusting a peer at any time.
    public @Nullable X509ExtendedTrustManager standardTrustManager() {
        return TlsSettings.isStandard(trusted.getProvider())
                        && trusted.getTrustManagers()[0] instanceof X509ExtendedTrustManager trust
                ? trust
                : null;
    }

    /// Whether the JDK's trust manager consults CRLs or OCSP responders.
    public static boolean isRevocationChecked() {
        return Boolean.getBoolean("com.sun.net.ssl.checkRevocation");
    }

    /// Verifies that these credentials can replace `before`: clients that accepted the old
    /// certificates must also accept the new ones. Source: Kafka SslFactory.
    ///
    /// @throws InvalidSettingException if the certificates differ in a way that the settings do not
    ///   allow
    void checkCanReplace(TlsCredentials before) {
        boolean sameSubjects = !settings.get(SslSettings.SSL_ALLOW_DN_CHANGES);
        boolean sameNames = !settings.get(SslSettings.SSL_ALLOW_SAN_CHANGES);
        if ((sameSubjects || sameNames) && certificates.size() != before.certificates.size()) {
            throw incompatible(
                    "the number of certificates changed from "
                            + before.certificates.size()
                            + " to "
                            + certificates.size());
        }
        for (int i = 0; i < Math.min(certificates.size(), before.certificates.size()); i++) {
            X509Certificate current = certificates.get(i).certificate();
            X509Certificate previous = before.certificates.get(i).certificate();
            String subject = current.getSubjectX500Principal().getName();
            String subjectBefore = previous.getSubjectX500Principal().getName();
            if (sameSubjects
                    && !current.getSubjectX500Principal().equals(previous.getSubjectX500Principal())
                    && !subject.equalsIgnoreCase(subjectBefore)) {
                throw incompatible(
                        "the certificate's subject changed from "
                                + subjectBefore
                                + " to "
                                + subject
                                + "; restart the node, or set ssl.allow.dn.changes=true first");
            }
            try {
                Set<List<?>> missing = before.certificates.get(i).names();
                missing.removeAll(certificates.get(i).names());
                if (sameNames && !missing.isEmpty()) {
                    throw incompatible(
                            "the new certificate lacks the subject alternative names "
                                    + missing
                                    + "; restart the node, or set ssl.allow.san.changes=true"
                                    + " first");
                }
            } catch (CertificateException e) {
                throw incompatible(
                        "the subject alternative names could not be read: " + e.getMessage());
            }
        }
    }

    /// Whether the server side of a handshake takes only a fraction of a millisecond. RSA
    /// signatures and client certificate validation are much slower.
    public boolean hasFastHandshake() {
        return settings.clientAuth() == TlsSettings.ClientAuth.NONE
                && certificates.stream()
                        .allMatch(each ->
                                each.certificate().getPublicKey().getAlgorithm().equals("EC"));
    }

    /// Describes the certificates for log messages.
    String summary() {
        return certificates.stream()
                .map(KeyStoreCertificate::certificate)
                .map(certificate ->
                        certificate.getSubjectX500Principal()
                                + ", valid until "
                                + certificate.getNotAfter().toInstant())
                .collect(Collectors.joining("; "));
    }

    private InvalidSettingException incompatible(String reason) {
        boolean inFile = settings.get(SslSettings.SSL_KEYSTORE_LOCATION) != null;
        return settings.invalid(
                inFile
                        ? SslSettings.SSL_KEYSTORE_LOCATION
                        : SslSettings.SSL_KEYSTORE_CERTIFICATE_CHAIN,
                reason);
    }
}
