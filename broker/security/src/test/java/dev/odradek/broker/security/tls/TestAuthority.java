package dev.odradek.broker.security.tls;

import dev.odradek.broker.config.table.SslSettings;
import dev.odradek.broker.security.Pem;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.security.auth.x500.X500Principal;

/// A certificate authority that issues X.509 certificates (RFC 5280) for tests. Keys are P-256 by
/// default.
public final class TestAuthority {
    private static final AtomicInteger serials = new AtomicInteger(1);

    private final TestKey type;
    private final X500Principal name;
    private final KeyPair keys;
    private final X509Certificate certificate;

    public TestAuthority(String subject) {
        this(subject, TestKey.P_256);
    }

    public TestAuthority(String subject, TestKey type) {
        this.type = type;
        name = new X500Principal(subject);
        keys = type.generate();
        Instant now = Instant.now();
        certificate =
                certificate(
                        name,
                        keys,
                        now.minus(30, ChronoUnit.DAYS),
                        now.plus(30, ChronoUnit.DAYS),
                        der(
                                0x30,
                                der(0x06, 0x55, 0x1d, 0x13),
                                der(0x04, der(0x30, der(0x01, 0xff)))));
    }

    private TestAuthority(TestAuthority same, TestKey type) {
        this.type = type;
        name = same.name;
        keys = same.keys;
        certificate = same.certificate;
    }

    /// Returns this authority with a different signature algorithm for the same key.
    public TestAuthority signingWith(TestKey algorithm) {
        return new TestAuthority(this, algorithm);
    }

    /// Returns a keystore with several keys, all protected by `password`.
    public static KeyStore keyStore(List<Issued> entries, String password)
            throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        for (Issued entry : entries) {
            store.setKeyEntry(
                    "key" + store.size(),
                    entry.key(),
                    password.toCharArray(),
                    new X509Certificate[] {entry.certificate()});
        }
        return store;
    }

    /// A private key and its certificate.
    public record Issued(PrivateKey key, X509Certificate certificate) {
        public static Issued parse(String keyPem, String certificatePem)
                throws GeneralSecurityException {
            return new Issued(
                    Pem.privateKey(keyPem, null, SslSettings.SSL_KEY_PASSWORD),
                    (X509Certificate) Pem.certificates(certificatePem).getFirst());
        }

        /// Writes the key and the certificate to a keystore. `password` protects both the store and
        /// the key.
        public Path write(Path file, String type, String password) {
            try {
                KeyStore store = KeyStore.getInstance(type);
                store.load(null, null);
                store.setKeyEntry(
                        "node", key, password.toCharArray(), new X509Certificate[] {certificate});
                return save(store, file, password);
            } catch (GeneralSecurityException | IOException e) {
                throw new AssertionError(e);
            }
        }

        public String keyPem() {
            return pem("PRIVATE KEY", key.getEncoded());
        }

        public String certificatePem() {
            return TestAuthority.pem(certificate);
        }
    }

    /// Issues a certificate for localhost that is valid for a few days.
    public Issued issue(String subject) {
        return issue(subject, TestKey.P_256);
    }

    public Issued issue(String subject, TestKey key) {
        Instant now = Instant.now();
        return issue(
                subject,
                key,
                now.minus(2, ChronoUnit.DAYS),
                now.plus(2, ChronoUnit.DAYS),
                "localhost");
    }

    /// Issues a certificate whose CRL distribution point is `url`.
    public Issued issueRevocable(String subject, String url) {
        KeyPair own = TestKey.P_256.generate();
        byte[] point = der(0xa0, der(0xa0, der(0x86, url.getBytes(StandardCharsets.US_ASCII))));
        Instant now = Instant.now();
        return new Issued(
                own.getPrivate(),
                certificate(
                        new X500Principal(subject),
                        own,
                        now.minus(2, ChronoUnit.DAYS),
                        now.plus(2, ChronoUnit.DAYS),
                        der(
                                0x30,
                                der(0x06, 0x55, 0x1d, 0x1f),
                                der(0x04, der(0x30, der(0x30, point))))));
    }

    /// Returns a current, DER-encoded CRL that lists `revoked`.
    public byte[] revoke(Issued revoked) throws GeneralSecurityException {
        Instant yesterday = Instant.now().minus(1, ChronoUnit.DAYS);
        byte[] serial = der(0x02, revoked.certificate().getSerialNumber().toByteArray());
        return signed(
                der(
                        0x30,
                        type.signatureIdentifier(),
                        name.getEncoded(),
                        time(yesterday),
                        time(yesterday.plus(2, ChronoUnit.DAYS)),
                        der(0x30, der(0x30, serial, time(yesterday)))));
    }

    public Issued issue(String subject, Instant from, Instant until, String host) {
        return issue(subject, TestKey.P_256, from, until, host);
    }

    private Issued issue(String subject, TestKey key, Instant from, Instant until, String host) {
        KeyPair own = key.generate();
        byte[] name = der(0x82, host.getBytes(StandardCharsets.US_ASCII));
        byte[] names =
                host.equals("localhost")
                        ? der(0x30, name, der(0x87, 127, 0, 0, 1))
                        : der(0x30, name);
        return new Issued(
                own.getPrivate(),
                certificate(
                        new X500Principal(subject),
                        own,
                        from,
                        until,
                        der(0x30, der(0x06, 0x55, 0x1d, 0x11), der(0x04, names))));
    }

    public String pem() {
        return pem(certificate);
    }

    public X509Certificate certificate() {
        return certificate;
    }

    /// Writes a truststore that contains this authority's certificate.
    public Path writeTrust(Path file, String type, String password) {
        try {
            KeyStore store = KeyStore.getInstance(type);
            store.load(null, null);
            store.setCertificateEntry("authority", certificate);
            return save(store, file, password);
        } catch (GeneralSecurityException | IOException e) {
            throw new AssertionError(e);
        }
    }

    private static Path save(KeyStore store, Path file, String password)
            throws GeneralSecurityException, IOException {
        try (var out = Files.newOutputStream(file)) {
            store.store(out, password.toCharArray());
        }
        return file;
    }

    private static String pem(X509Certificate certificate) {
        try {
            return pem("CERTIFICATE", certificate.getEncoded());
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    static String pem(String label, byte[] content) {
        return "-----BEGIN "
                + label
                + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content)
                + "\n-----END "
                + label
                + "-----\n";
    }

    private byte[] signed(byte[] content) throws GeneralSecurityException {
        return der(
                0x30,
                content,
                type.signatureIdentifier(),
                der(0x03, new byte[] {0}, type.sign(keys.getPrivate(), content)));
    }

    private X509Certificate certificate(
            X500Principal subject, KeyPair own, Instant from, Instant until, byte[] extension) {
        byte[] content =
                der(
                        0x30,
                        der(0xa0, der(0x02, 2)),
                        der(0x02, 1, serials.getAndIncrement()),
                        type.signatureIdentifier(),
                        name.getEncoded(),
                        der(0x30, time(from), time(until)),
                        subject.getEncoded(),
                        own.getPublic().getEncoded(),
                        der(0xa3, der(0x30, extension)));
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509")
                            .generateCertificate(new ByteArrayInputStream(signed(content)));
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    private static byte[] time(Instant time) {
        String text =
                DateTimeFormatter.ofPattern("yyMMddHHmmss'Z'")
                        .withZone(ZoneOffset.UTC)
                        .format(time);
        return der(0x17, text.getBytes(StandardCharsets.US_ASCII));
    }

    private static byte[] der(int tag, int... content) {
        byte[] bytes = new byte[content.length];
        for (int i = 0; i < content.length; i++) {
            bytes[i] = (byte) content[i];
        }
        return der(tag, bytes);
    }

    /// Encodes a DER element: tag, length and content.
    public static byte[] der(int tag, byte[]... parts) {
        var content = new ByteArrayOutputStream();
        var out = new ByteArrayOutputStream();
        try {
            for (byte[] part : parts) {
                content.write(part);
            }
            out.write(tag);
            if (content.size() >= 0x80) {
                int lengthBytes = content.size() >= 0x100 ? 2 : 1;
                out.write(0x80 | lengthBytes);
                if (lengthBytes == 2) {
                    out.write(content.size() >> 8);
                }
            }
            out.write(content.size());
            content.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }
}
