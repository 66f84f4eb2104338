package dev.odradek.broker.config.table;

import dev.odradek.broker.config.setting.Password;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingTable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Settings for TLS.
public final class SslSettings {
    static final SettingTable TABLE = new SettingTable(Scope.BROKER);

    public static final Setting<String> SSL_PROTOCOL =
            TABLE.stringOf("ssl.protocol", "TLSv1.3")
                    .perBroker()
                    .forTlsListeners()
                    .doc("The protocol with which the SSLContext is created.");

    public static final Setting<@Nullable String> SSL_PROVIDER =
            TABLE.stringOrNull("ssl.provider")
                    .perBroker()
                    .forTlsListeners()
                    .doc(
                            "The Java security provider for TLS. If not set, the JVM's default"
                                    + " is used.");

    public static final Setting<List<String>> SSL_ENABLED_PROTOCOLS =
            TABLE.listOf("ssl.enabled.protocols", "TLSv1.2", "TLSv1.3")
                    .distinct()
                    .perBroker()
                    .forTlsListeners()
                    .doc("The TLS protocol versions that connections may use.");

    public static final Setting<List<String>> SSL_CIPHER_SUITES =
            TABLE.listOf("ssl.cipher.suites")
                    .distinct()
                    .perBroker()
                    .forTlsListeners()
                    .doc(
                            "The cipher suites that connections may use. If empty, the JVM's"
                                    + " defaults apply.");

    public static final Setting<String> SSL_KEYSTORE_TYPE =
            TABLE.stringOf("ssl.keystore.type", "JKS")
                    .perBroker()
                    .forTlsListeners()
                    .doc("The format of the key store: JKS, PKCS12 or PEM.");

    public static final Setting<@Nullable String> SSL_KEYSTORE_LOCATION =
            TABLE.stringOrNull("ssl.keystore.location")
                    .perBroker()
                    .forTlsListeners()
                    .doc("The path of the key store file.");

    public static final Setting<@Nullable Password> SSL_KEYSTORE_PASSWORD =
            TABLE.passwordOrNull("ssl.keystore.password")
                    .perBroker()
                    .forTlsListeners()
                    .doc("The password of the key store file.");

    public static final Setting<@Nullable Password> SSL_KEY_PASSWORD =
            TABLE.passwordOrNull("ssl.key.password")
                    .perBroker()
                    .forTlsListeners()
                    .doc(
                            "The password of the private key in the key store or in"
                                    + " ssl.keystore.key.");

    public static final Setting<@Nullable Password> SSL_KEYSTORE_KEY =
            TABLE.passwordOrNull("ssl.keystore.key")
                    .perBroker()
                    .forTlsListeners()
                    .doc(
                            "The private key in PEM format, as an alternative to a key store"
                                    + " file.");

    public static final Setting<@Nullable Password> SSL_KEYSTORE_CERTIFICATE_CHAIN =
            TABLE.passwordOrNull("ssl.keystore.certificate.chain")
                    .perBroker()
                    .forTlsListeners()
                    .doc(
                            "The certificate chain in PEM format, as an alternative to a key"
                                    + " store file.");

    public static final Setting<String> SSL_TRUSTSTORE_TYPE =
            TABLE.stringOf("ssl.truststore.type", "JKS")
                    .perBroker()
                    .forTlsListeners()
                    .doc("The format of the trust store: JKS, PKCS12 or PEM.");

    public static final Setting<@Nullable String> SSL_TRUSTSTORE_LOCATION =
            TABLE.stringOrNull("ssl.truststore.location")
                    .perBroker()
                    .forTlsListeners()
                    .doc("The path of the trust store file.");

    public static final Setting<@Nullable Password> SSL_TRUSTSTORE_PASSWORD =
            TABLE.passwordOrNull("ssl.truststore.password")
                    .perBroker()
                    .forTlsListeners()
                    .doc("The password of the trust store file.");

    public static final Setting<@Nullable Password> SSL_TRUSTSTORE_CERTIFICATES =
            TABLE.passwordOrNull("ssl.truststore.certificates")
                    .perBroker()
                    .forTlsListeners()
                    .doc(
                            "The trusted certificates in PEM format, as an alternative to a"
                                    + " trust store file.");

    public static final Setting<String> SSL_KEYMANAGER_ALGORITHM =
            TABLE.stringOf("ssl.keymanager.algorithm", "SunX509")
                    .perBroker()
                    .forTlsListeners()
                    .doc("The KeyManagerFactory algorithm for TLS connections.");

    public static final Setting<String> SSL_TRUSTMANAGER_ALGORITHM =
            TABLE.stringOf("ssl.trustmanager.algorithm", "PKIX")
                    .perBroker()
                    .forTlsListeners()
                    .doc("The TrustManagerFactory algorithm for TLS connections.");

    public static final Setting<String> SSL_ENDPOINT_IDENTIFICATION_ALGORITHM =
            TABLE.stringOf("ssl.endpoint.identification.algorithm", "https")
                    .perBroker()
                    .low()
                    .forTlsListeners()
                    .doc(
                            "The algorithm that verifies another node's host name against its"
                                    + " certificate. An empty value disables host name"
                                    + " verification.");

    public static final Setting<@Nullable String> SSL_SECURE_RANDOM_IMPLEMENTATION =
            TABLE.stringOrNull("ssl.secure.random.implementation")
                    .perBroker()
                    .low()
                    .forTlsListeners()
                    .doc("The SecureRandom implementation that TLS uses.");

    public static final Setting<String> SSL_CLIENT_AUTH =
            TABLE.stringOf("ssl.client.auth", "none")
                    .oneOf("required", "requested", "none")
                    .perBroker()
                    .forTlsListeners()
                    .doc(
                            "Whether a client certificate is mandatory (required), optional"
                                    + " (requested) or not requested at all (none).");

    public static final Setting<String> SSL_PRINCIPAL_MAPPING_RULES =
            TABLE.stringOf("ssl.principal.mapping.rules", "DEFAULT")
                    .low()
                    .forTlsListeners()
                    .doc(
                            "The rules that map the distinguished name of a client certificate"
                                    + " to a short user name. The first matching rule applies.");

    public static final Setting<@Nullable String> SSL_ENGINE_FACTORY_CLASS =
            TABLE.classOrNull("ssl.engine.factory.class")
                    .perBroker()
                    .low()
                    .forTlsListeners()
                    .doc(
                            "The SslEngineFactory class that creates the TLS engines for"
                                    + " connections.");

    public static final Setting<Boolean> SSL_ALLOW_DN_CHANGES =
            TABLE.booleanOf("ssl.allow.dn.changes", false)
                    .low()
                    .forTlsListeners()
                    .doc(
                            "Whether a dynamic key store update may change the distinguished"
                                    + " name of the certificate.");

    public static final Setting<Boolean> SSL_ALLOW_SAN_CHANGES =
            TABLE.booleanOf("ssl.allow.san.changes", false)
                    .low()
                    .forTlsListeners()
                    .doc(
                            "Whether a dynamic key store update may change the subject"
                                    + " alternative names of the certificate.");

    private SslSettings() {}
}
