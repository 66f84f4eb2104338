package dev.odradek.broker.security.tls;

import static dev.odradek.broker.security.tls.TestAuthority.der;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.RealDisk;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.broker.security.CertificateEnd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the loading of each store type, the errors for invalid stores, and reloading at run time.
class TlsListenerTest {
    private static final String SECRET = "open sesame";
    private static final TlsCredentials.Use SERVER_ONLY =
            new TlsCredentials.Use(true, false, false);
    private static final TlsCredentials.Use INTER_BROKER = new TlsCredentials.Use(true, true, true);

    private final TestAuthority authority = new TestAuthority("CN=Authority");
    private final TestAuthority.Issued node = authority.issue("CN=node1,O=Odradek");
    @TempDir private Path directory;

    private static BrokerConfig config(Map<String, String> ssl) {
        Map<String, String> all = new HashMap<>(ssl);
        all.put("process.roles", "broker,controller");
        all.put("node.id", "1");
        all.put("controller.quorum.voters", "1@localhost:9093");
        all.put("listeners", "SSL://localhost:9092,CONTROLLER://localhost:9093");
        all.put("security.inter.broker.protocol", "SSL");
        all.put("controller.listener.names", "CONTROLLER");
        all.put("listener.security.protocol.map", "SSL:SSL,CONTROLLER:PLAINTEXT");
        return BrokerConfig.of(all);
    }

    private static TlsListener open(TlsCredentials.Use use, Map<String, String> ssl) {
        return new TlsListener(
                new TlsSettings(config(ssl), "SSL"), use, new RealDisk(), Clock.system());
    }

    private Map<String, String> stores(String type) {
        Map<String, String> ssl = new HashMap<>();
        ssl.put("ssl.keystore.type", type);
        ssl.put("ssl.keystore.location", file("node").toString());
        ssl.put("ssl.keystore.password", SECRET);
        ssl.put("ssl.truststore.type", type);
        ssl.put("ssl.truststore.location", file("trust").toString());
        ssl.put("ssl.truststore.password", SECRET);
        return ssl;
    }

    private Path file(String name) {
        return directory.resolve(name);
    }

    private Map<String, String> writeStores(String type) {
        node.write(file("node"), type, SECRET);
        authority.writeTrust(file("trust"), type, SECRET);
        return stores(type);
    }

    private Map<String, String> writeStores(TestAuthority.Issued issued) {
        issued.write(file("node"), "PKCS12", SECRET);
        authority.writeTrust(file("trust"), "PKCS12", SECRET);
        return stores("PKCS12");
    }

    @Test
    void reportsTheEndsOfItsChainAndOfEachCurrentAuthority() {
        Instant now = Instant.now();
        Instant later = now.plusSeconds(9_000).truncatedTo(ChronoUnit.SECONDS);
        String others =
                authority.issue("CN=Other", now, later, "a").certificatePem()
                        + authority
                                .issue("CN=Other", now, now.plusSeconds(9), "a")
                                .certificatePem();
        TlsListener listener =
                open(
                        INTER_BROKER,
                        Map.of(
                                "ssl.keystore.type",
                                "PEM",
                                "ssl.keystore.key",
                                node.keyPem(),
                                "ssl.keystore.certificate.chain",
                                node.certificatePem(),
                                "ssl.truststore.type",
                                "PEM",
                                "ssl.truststore.certificates",
                                authority.pem() + others));

        assertThat(listener.ends())
                .containsExactly(
                        new CertificateEnd(
                                "SSL", true, "CN=Authority", endMs(authority.certificate())),
                        new CertificateEnd(
                                "SSL", true, "CN=node1,O=Odradek", endMs(node.certificate())),
                        new CertificateEnd("SSL", false, "CN=Other", later.toEpochMilli()));
    }

    private static long endMs(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant().toEpochMilli();
    }

    private static void assertPresents(TlsListener listener, TestAuthority.Issued issued) {
        assertThat(presented(listener)).containsExactly(issued.certificate());
    }

    private static List<Object> presented(TlsListener listener) {
        List<Object> presented = new ArrayList<>();
        listener.subscribe(credentials ->
                credentials.certificates().forEach(each -> presented.add(each.certificate())));
        return presented;
    }

    private static void assertRejected(Map<String, String> ssl, String... fragments) {
        assertThatThrownBy(() -> open(INTER_BROKER, ssl))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContainingAll(fragments)
                .hasMessageContaining("listener SSL")
                .hasMessageNotContaining(SECRET)
                .message()
                .doesNotContain("\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"JKS", "PKCS12"})
    void loadsKeystoreAndTruststore(String type) {
        assertPresents(open(INTER_BROKER, writeStores(type)), node);
    }

    @Test
    void warningDoesNotRevealVariableValue() throws IOException {
        Map<String, String> ssl = writeStores("JKS");
        ssl.put("config.providers", "file");
        ssl.put(
                "config.providers.file.class",
                "org.apache.kafka.common.config.provider.FileConfigProvider");
        String variable = "${file:" + Files.writeString(file("values"), "key=Hunter2") + ":key}";
        TlsListener listener = open(SERVER_ONLY, ssl);

        try (var log = new CapturedLog(TlsListener.class.getName(), Level.WARNING)) {
            listener.settings(
                    config(ssl)
                            .withDynamic(
                                    Map.of(),
                                    Map.of("listener.name.ssl.ssl.keystore.location", variable)));

            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains(variable)
                    .doesNotContain("Hunter2");
        }
    }

    @Test
    void loadsPemFiles() throws IOException {
        Files.writeString(file("node"), "Bag Attributes\n" + node.certificatePem() + node.keyPem());
        Files.writeString(file("trust"), authority.pem());
        Map<String, String> ssl = stores("PEM");
        ssl.remove("ssl.keystore.password");
        ssl.remove("ssl.truststore.password");

        assertPresents(open(INTER_BROKER, ssl), node);

        ssl.put("ssl.keystore.password", SECRET);
        assertRejected(ssl, "ssl.keystore.password", "remove it", "ssl.key.password");
    }

    private static Map<String, String> inlinePem(String key, String chain, String trusted) {
        Map<String, String> ssl = new HashMap<>();
        ssl.put("ssl.keystore.type", "PEM");
        ssl.put("ssl.keystore.key", key);
        ssl.put("ssl.keystore.certificate.chain", chain);
        ssl.put("ssl.truststore.type", "PEM");
        ssl.put("ssl.truststore.certificates", trusted);
        return ssl;
    }

    /// Encrypts a key as `openssl pkcs8 -topk8` does. Source: RFC 8018.
    private static byte[] encrypted(PrivateKey key) throws GeneralSecurityException {
        byte[] salt = new byte[16];
        byte[] iv = new byte[16];
        SecretKey secret =
                SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                        .generateSecret(new PBEKeySpec(SECRET.toCharArray(), salt, 2048, 256));
        Cipher cipher = Cipher.getInstance("AES/CBC/PKCS5Padding");
        cipher.init(
                Cipher.ENCRYPT_MODE,
                new SecretKeySpec(secret.getEncoded(), "AES"),
                new IvParameterSpec(iv));
        byte[] keyDerivation =
                der(
                        0x30,
                        hex("06092a864886f70d01050c"),
                        der(
                                0x30,
                                der(0x04, salt),
                                hex("02020800"),
                                hex("300c06082a864886f70d02090500")));
        byte[] encryption = der(0x30, hex("060960864801650304012a"), der(0x04, iv));
        return der(
                0x30,
                der(0x30, hex("06092a864886f70d01050d"), der(0x30, keyDerivation, encryption)),
                der(0x04, cipher.doFinal(key.getEncoded())));
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits);
    }

    /// Encrypts a key with Triple DES, as older tools do.
    private static byte[] encryptedByDes(PrivateKey key)
            throws GeneralSecurityException, IOException {
        String algorithm = "PBEWithSHA1AndDESede";
        Cipher cipher = Cipher.getInstance(algorithm);
        cipher.init(
                Cipher.ENCRYPT_MODE,
                SecretKeyFactory.getInstance(algorithm)
                        .generateSecret(new PBEKeySpec(SECRET.toCharArray())));
        return new EncryptedPrivateKeyInfo(cipher.getParameters(), cipher.doFinal(key.getEncoded()))
                .getEncoded();
    }

    @Test
    void loadsInlinePemWithEncryptedKey() throws Exception {
        for (byte[] key : List.of(encrypted(node.key()), encryptedByDes(node.key()))) {
            Map<String, String> ssl =
                    inlinePem(
                            TestAuthority.pem("ENCRYPTED PRIVATE KEY", key),
                            node.certificatePem().replace('\n', ' '),
                            authority.pem());

            assertRejected(ssl, "ssl.keystore.key", "set ssl.key.password");
            ssl.put("ssl.key.password", "wrong");
            assertRejected(ssl, "ssl.keystore.key", "check ssl.key.password");
            ssl.put("ssl.key.password", SECRET);
            assertPresents(open(INTER_BROKER, ssl), node);
        }
    }

    @Test
    void reportsStoreErrorsInOneLine() throws IOException {
        assertRejected(Map.of(), "ssl.keystore.location", "it is not set");
        assertRejected(
                stores("JKS"), "ssl.keystore.location=" + file("node"), "the file does not exist");
        Map<String, String> ssl = writeStores("PKCS12");
        ssl.put("ssl.keystore.password", "wrong");
        assertRejected(ssl, "ssl.keystore.location", "ssl.keystore.password is incorrect");
        ssl.remove("ssl.keystore.password");
        assertRejected(ssl, "ssl.keystore.location", "ssl.keystore.password must also be set");
        ssl = writeStores("PKCS12");
        ssl.put("ssl.keystore.type", "XYZ");
        assertRejected(ssl, "ssl.keystore.type=XYZ", "JKS, PKCS12 or PEM");
        ssl = writeStores("JKS");
        ssl.put("ssl.key.password", "wrong");
        assertRejected(ssl, "ssl.key.password is incorrect");
        Files.writeString(file("node"), node.keyPem() + node.certificatePem());
        assertRejected(stores("JKS"), "corrupt or not of type JKS");
        authority.writeTrust(file("node"), "JKS", SECRET);
        assertRejected(stores("JKS"), "no private key with a certificate");
        ssl = writeStores("JKS");
        ssl.put("ssl.protocol", "TLSv9");
        assertRejected(ssl, "ssl.protocol=TLSv9");
    }

    @Test
    void reportsPemErrors() {
        assertRejected(
                inlinePem("", node.certificatePem(), authority.pem()), "no BEGIN PRIVATE KEY");
        assertRejected(
                inlinePem(
                        TestAuthority.pem("RSA PRIVATE KEY", new byte[] {1}),
                        node.certificatePem(),
                        authority.pem()),
                "openssl pkcs8 -topk8");
        assertRejected(inlinePem(node.keyPem(), "", authority.pem()), "no BEGIN CERTIFICATE");
        assertRejected(
                inlinePem(
                        authority.issue("CN=other").keyPem(),
                        node.certificatePem(),
                        authority.pem()),
                "does not match the private key");
        Map<String, String> without =
                inlinePem(node.keyPem(), node.certificatePem(), authority.pem());
        without.remove("ssl.keystore.certificate.chain");
        assertRejected(
                without, "ssl.keystore.key", "ssl.keystore.certificate.chain must also be set");
    }

    @Test
    void rejectsExpiredNotYetValidAndUntrustedCertificates() {
        Instant now = Instant.now();
        assertRejected(
                writeStores(
                        authority.issue(
                                "CN=old",
                                now.minus(9, ChronoUnit.DAYS),
                                now.minus(1, ChronoUnit.DAYS),
                                "localhost")),
                "ssl.keystore.location=" + file("node"),
                "CN=old expired at",
                "replace it");
        assertRejected(
                writeStores(
                        authority.issue(
                                "CN=new",
                                now.plus(1, ChronoUnit.DAYS),
                                now.plus(9, ChronoUnit.DAYS),
                                "localhost")),
                "CN=new is not valid before");
        assertRejected(
                writeStores(new TestAuthority("CN=Somebody").issue("CN=node1")),
                "ssl.truststore.location",
                "does not trust the broker's own certificate");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY", "ENCRYPTED PRIVATE KEY"})
    void readsPkcs8UnderAnyLabel(String label) throws Exception {
        for (byte[] key : List.of(node.key().getEncoded(), encrypted(node.key()))) {
            Map<String, String> ssl =
                    inlinePem(
                            TestAuthority.pem(label, key), node.certificatePem(), authority.pem());

            assertPresents(open(INTER_BROKER, with(ssl, "ssl.key.password", SECRET)), node);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"RSA", "RSA_PSS", "P_521", "ED25519"})
    void rejectsKeyThatDoesNotMatchCertificate(TestKey type) {
        String key = authority.issue("CN=other", type).keyPem();
        for (TestAuthority.Issued certified : List.of(node, authority.issue("CN=node1", type))) {
            assertRejected(
                    inlinePem(key, certified.certificatePem(), authority.pem()),
                    "does not match the private key");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"JKS", "PKCS12"})
    void acceptsAnEmptyTrustStoreUnlessItIsNeeded(String type) throws Exception {
        Map<String, String> ssl = writeStores(type);
        KeyStore empty = KeyStore.getInstance(type);
        empty.load(null, null);
        try (var out = Files.newOutputStream(file("trust"))) {
            empty.store(out, SECRET.toCharArray());
        }

        assertPresents(open(SERVER_ONLY, ssl), node);
        assertPresents(open(SERVER_ONLY, with(ssl, "ssl.client.auth", "requested")), node);
        assertThatThrownBy(() -> open(SERVER_ONLY, with(ssl, "ssl.client.auth", "required")))
                .hasMessageContaining("it contains no certificate");
        assertRejected(ssl, "ssl.truststore.location", "it contains no certificate");
    }

    @Test
    void rejectsProtocolsAndSuitesThatCannotBeUsed() {
        Map<String, String> ssl = writeStores("JKS");
        TlsListener listener = open(INTER_BROKER, ssl);
        Map.of(
                        "ssl.enabled.protocols", List.of("TLSv9", "SSLv3"),
                        "ssl.cipher.suites", List.of("TLS_NONE", "TLS_RSA_WITH_NULL_SHA256"),
                        "ssl.engine.factory.class", List.of("org.example.Engines"))
                .forEach((name, values) -> {
                    for (String value : values) {
                        assertRejected(with(ssl, name, value), name);
                        assertThatThrownBy(() -> listener.check(config(with(ssl, name, value))))
                                .hasMessageContaining(name);
                    }
                });
    }

    @Test
    void listenerPrefixedSettingsTakePrecedence() {
        Map<String, String> ssl = writeStores("PKCS12");
        ssl.put("listener.name.ssl.ssl.keystore.location", file("own").toString());

        assertRejected(
                ssl,
                "listener.name.ssl.ssl.keystore.location=" + file("own"),
                "the file does not exist");

        TestAuthority.Issued own = authority.issue("CN=own");
        own.write(file("own"), "PKCS12", SECRET);
        assertPresents(open(INTER_BROKER, ssl), own);
    }

    private TestAuthority.Issued replace(TestAuthority.Issued next) {
        next.write(file("node"), "PKCS12", SECRET);
        return next;
    }

    @Test
    void reloadsChangedFileOnceItIsStable() {
        TlsListener listener = open(SERVER_ONLY, writeStores("PKCS12"));
        TestAuthority.Issued next = replace(authority.issue("CN=node1,O=Odradek"));

        listener.pollFiles();
        assertPresents(listener, node);
        listener.pollFiles();
        assertPresents(listener, next);
    }

    @Test
    void keepsCertificateWhenReplacementIsInvalid() throws IOException {
        Map<String, String> ssl = writeStores("PKCS12");
        TlsListener listener = open(SERVER_ONLY, ssl);
        replace(authority.issue("CN=node2,O=Odradek"));
        assertThatThrownBy(() -> listener.check(config(with(ssl, "ssl.key.password", SECRET))))
                .hasMessageContaining("subject changed from CN=node1,O=Odradek")
                .hasMessageContaining("ssl.allow.dn.changes=true");
        listener.pollFiles();
        listener.pollFiles();
        assertPresents(listener, node);

        Files.writeString(file("node"), "half a file");
        listener.pollFiles();
        listener.pollFiles();
        assertPresents(listener, node);

        Instant now = Instant.now();
        replace(
                authority.issue(
                        "CN=node1,O=Odradek", now, now.plus(1, ChronoUnit.DAYS), "elsewhere"));
        assertThatThrownBy(() -> listener.check(config(ssl)))
                .hasMessageContaining("lacks the subject alternative names")
                .hasMessageContaining("localhost");
    }

    private static Map<String, String> with(Map<String, String> ssl, String name, String value) {
        Map<String, String> changed = new HashMap<>(ssl);
        changed.put(name, value);
        return changed;
    }

    @Test
    void appliesChangedSettingsImmediately() {
        Map<String, String> ssl = writeStores("PKCS12");
        TlsListener listener = open(SERVER_ONLY, ssl);
        TestAuthority.Issued next = authority.issue("CN=node1,O=Odradek");
        next.write(file("next"), "PKCS12", SECRET);

        listener.settings(config(with(ssl, "ssl.keystore.location", file("next").toString())));

        assertPresents(listener, next);
    }

    @Test
    void reloadsChangedSubjectWhenAllowed() {
        Map<String, String> ssl = writeStores("PKCS12");
        ssl.put("ssl.allow.dn.changes", "true");
        TlsListener listener = open(SERVER_ONLY, ssl);
        TestAuthority.Issued next = replace(authority.issue("CN=node2"));

        listener.pollFiles();
        listener.pollFiles();

        assertPresents(listener, next);
    }

    @Test
    void reloadsChangedHostNamesWhenAllowed() {
        Map<String, String> ssl = writeStores("PKCS12");
        ssl.put("ssl.allow.san.changes", "true");
        TlsListener listener = open(SERVER_ONLY, ssl);
        Instant now = Instant.now();
        TestAuthority.Issued next =
                replace(
                        authority.issue(
                                "CN=node1,O=Odradek",
                                now.minus(1, ChronoUnit.DAYS),
                                now.plus(1, ChronoUnit.DAYS),
                                "other"));

        listener.pollFiles();
        listener.pollFiles();

        assertPresents(listener, next);
    }

    /// The JDK receives the name, and knows no such implementation.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "ssl.provider",
                "ssl.keymanager.algorithm",
                "ssl.trustmanager.algorithm",
                "ssl.secure.random.implementation"
            })
    void looksUpNamedImplementation(String setting) {
        assertRejected(with(writeStores("JKS"), setting, "Missing"), setting + "=Missing");
    }
}
