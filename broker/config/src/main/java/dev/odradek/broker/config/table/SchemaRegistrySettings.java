package dev.odradek.broker.config.table;

import dev.odradek.broker.config.setting.Password;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingTable;
import dev.odradek.broker.config.setting.Unit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The settings of the schema registry with which the console decodes records. After the prefix,
/// the names of the URL, the credentials and the stores are those of Confluent's serializers.
public final class SchemaRegistrySettings {
    static final SettingTable TABLE = new SettingTable(Scope.BROKER);

    public static final String PREFIX = "odradek.http.console.schema.registry.";

    public static final Setting<List<String>> URL =
            TABLE.listOf(PREFIX + "url")
                    .internal()
                    .doc(
                            "The URLs of a schema registry with Confluent's REST API, through which the"
                                    + " console decodes Avro, Protobuf and JSON Schema records. If one"
                                    + " fails, the next is used.");

    public static final Setting<@Nullable Password> BASIC_AUTH_USER_INFO =
            TABLE.passwordOrNull(PREFIX + "basic.auth.user.info")
                    .internal()
                    .doc(
                            "The credentials for basic authentication to the schema registry, as"
                                    + " user:password.");

    public static final Setting<@Nullable Password> BEARER_AUTH_TOKEN =
            TABLE.passwordOrNull(PREFIX + "bearer.auth.token")
                    .internal()
                    .doc("The token for bearer authentication to the schema registry.");

    public static final Setting<Integer> TIMEOUT_MS =
            TABLE.intOf(PREFIX + "timeout.ms", 2_000)
                    .between(1, 30_000)
                    .in(Unit.MILLISECONDS)
                    .internal()
                    .doc("The total time that one console request waits for the schema registry.");

    public static final Setting<String> SSL_TRUSTSTORE_TYPE =
            TABLE.stringOf(PREFIX + "ssl.truststore.type", "JKS")
                    .internal()
                    .doc("The format of the schema registry's truststore: JKS, PKCS12 or PEM.");

    public static final Setting<@Nullable String> SSL_TRUSTSTORE_LOCATION =
            TABLE.stringOrNull(PREFIX + "ssl.truststore.location")
                    .internal()
                    .doc(
                            "The truststore that verifies the schema registry. If not set, the JVM's"
                                    + " is used.");

    public static final Setting<@Nullable Password> SSL_TRUSTSTORE_PASSWORD =
            TABLE.passwordOrNull(PREFIX + "ssl.truststore.password")
                    .internal()
                    .doc("The password of the schema registry's truststore.");

    public static final Setting<String> SSL_KEYSTORE_TYPE =
            TABLE.stringOf(PREFIX + "ssl.keystore.type", "JKS")
                    .internal()
                    .doc("The format of the keystore for the schema registry: JKS, PKCS12 or PEM.");

    public static final Setting<@Nullable String> SSL_KEYSTORE_LOCATION =
            TABLE.stringOrNull(PREFIX + "ssl.keystore.location")
                    .internal()
                    .doc("The keystore for a schema registry that requires a client certificate.");

    public static final Setting<@Nullable Password> SSL_KEYSTORE_PASSWORD =
            TABLE.passwordOrNull(PREFIX + "ssl.keystore.password")
                    .internal()
                    .doc("The password of the keystore for the schema registry.");

    public static final Setting<@Nullable Password> SSL_KEY_PASSWORD =
            TABLE.passwordOrNull(PREFIX + "ssl.key.password")
                    .internal()
                    .doc("The password of the private key for the schema registry.");

    private SchemaRegistrySettings() {}
}
