package dev.odradek.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.config.admin.ConfigEntries;
import dev.odradek.broker.config.file.ServerProperties;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.table.LogSettings;
import dev.odradek.broker.config.table.SaslSettings;
import dev.odradek.broker.config.table.TopicSettings;
import dev.odradek.wire.Principal;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the errors and warnings that a node reports for its properties at startup.
public class StartTest {
    @TempDir Path dir;

    @Test
    void rangeErrorNamesSettingAndValue() {
        assertThatThrownBy(() -> with("num.network.threads", "0"))
                .hasMessage(
                        "Invalid value 0 for configuration num.network.threads: must be a 32-bit"
                                + " integer, at least 1");
    }

    @Test
    void substitutesValueThatIsNotPositiveButDescribesItAsConfigured() {
        var setting = LogSettings.LOG_FLUSH_SCHEDULER_INTERVAL_MS;
        BrokerConfig config = with(setting.name(), "0");

        assertThat(config.get(setting)).isEqualTo(1_000);
        assertThat(with(setting.name(), "1").get(setting)).isEqualTo(1);
        assertThat(config.startupWarnings())
                .containsExactly(
                        "Using 1000 instead of log.flush.scheduler.interval.ms=0 because the value must be positive");
        assertThat(ConfigEntries.ofBroker(config))
                .anyMatch(
                        entry -> entry.name().equals(setting.name()) && "0".equals(entry.value()));
        assertThat(TopicConfig.of(config, Map.of()).get(TopicSettings.FLUSH_MS)).isZero();
    }

    @Test
    void substitutesListenerValueThatIsNotPositive() {
        var setting = SaslSettings.SASL_OAUTHBEARER_JWKS_ENDPOINT_REFRESH_MS;

        assertThat(with("listener.name.a." + setting, "-1").getForListener("a", setting))
                .isEqualTo(1_000);
    }

    @Test
    void warnsAboutUnknownSettingWithSuggestion() {
        List<String> warnings = with("num.netwrok.threads", "4").startupWarnings();

        assertThat(warnings)
                .containsExactly(
                        "Unknown settings are ignored: num.netwrok.threads (did you mean"
                                + " num.network.threads?)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"MIIEvQsecret+BgkqhkiG9w0/", "\"my.secret\";", "secret"})
    void hidesLineThatWasMeantToContinueASecret(String line) {
        assertThat(with(line, "").startupWarnings())
                .singleElement()
                .asString()
                .contains("backslash")
                .doesNotContain("secret");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "max.partitions.per.fetch.session",
                "message.max.array.length",
                "listener.name.plaintext.ssl.max.net.write.buffer.bytes"
            })
    void explainsWhySettingOfALaterKafkaHasNoEffect(String name) {
        assertThat(with(name, "100000").startupWarnings())
                .singleElement()
                .asString()
                .startsWith("Settings have no effect because")
                .endsWith(name);
    }

    @Test
    void omitsSuggestionWhenNoSettingIsSimilar() {
        assertThat(with("my.own.thing", "4").startupWarnings())
                .containsExactly("Unknown settings are ignored: my.own.thing");
    }

    @Test
    void warnsOnceAboutUnimplementedSettingsWithNonDefaultValues() {
        Map<String, String> properties = minimal();
        properties.put("replica.lag.time.max.ms", "2000");
        properties.put("share.coordinator.append.linger.ms", "5");
        properties.put("replica.fetch.min.bytes", "1");

        assertThat(BrokerConfig.of(properties).startupWarnings())
                .containsExactly(
                        "Settings have no effect because writes are never delayed, and concurrent"
                                + " writes share a flush: share.coordinator.append.linger.ms");
    }

    @Test
    void parsesAuthorizerSettingsWithoutWarnings() {
        Map<String, String> properties = minimal();
        properties.put(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        properties.put("super.users", "User:admin; User:CN=node,O=org ;");
        properties.put("allow.everyone.if.no.acl.found", "true");
        BrokerConfig config = BrokerConfig.of(properties);

        assertThat(config.startupWarnings()).isEmpty();
        assertThat(AuthorizerSettings.of(config))
                .isEqualTo(
                        new AuthorizerSettings(
                                Set.of(
                                        new Principal("User", "admin"),
                                        new Principal("User", "CN=node,O=org")),
                                true));
    }

    @Test
    void rejectsSuperUserWithoutPrincipalType() {
        Map<String, String> properties = minimal();
        properties.put(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        properties.put("super.users", "admin");

        assertThatThrownBy(() -> BrokerConfig.of(properties))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("Invalid value admin for configuration super.users")
                .hasMessageContaining("User:alice");
    }

    /// These settings are typically left in the file after encryption is turned off.
    @Test
    void ignoresSecuritySettingsThatNoListenerUses() {
        Map<String, String> properties = minimal();
        properties.put("ssl.keystore.location", "/not/there.jks");
        properties.put("ssl.keystore.password", "secret");
        properties.put("ssl.client.auth", "required");
        properties.put("ssl.endpoint.identification.algorithm", "");
        properties.put("sasl.enabled.mechanisms", "PLAIN");
        properties.put("listener.name.plaintext.ssl.keystore.location", "/k");
        properties.put("listener.name.plaintext.scram-sha-256.sasl.jaas.config", "secret");
        properties.put("connections.max.reauth.ms", "1000");

        assertThat(BrokerConfig.of(properties).startupWarnings()).isEmpty();
    }

    @Test
    void warnsThatGlobalClientAuthDoesNotApplyToSaslListener() {
        Map<String, String> properties = minimal();
        properties.put("listener.security.protocol.map", "PLAINTEXT:SASL_SSL,CONTROLLER:PLAINTEXT");
        properties.put("ssl.client.auth", "required");
        assertThat(BrokerConfig.of(properties).startupWarnings())
                .singleElement()
                .asString()
                .contains("set listener.name.plaintext.ssl.client.auth");

        properties.put("listener.name.plaintext.ssl.client.auth", "required");
        assertThat(BrokerConfig.of(properties).startupWarnings()).isEmpty();
    }

    @Test
    void allowsAnyProtocolOnListenerUnusedByRole() {
        Map<String, String> broker = only("broker", "PLAINTEXT://localhost:9092");
        broker.put("controller.quorum.voters", "2@localhost:9093");
        broker.put("controller.listener.names", "CONTROLLER,CTL_SSL");
        broker.put(
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,CTL_SSL:SASL_SSL");
        assertThat(BrokerConfig.of(broker).startupWarnings())
                .containsExactly(
                        "Only the first entry of controller.listener.names=CONTROLLER,CTL_SSL"
                                + " is used because process.roles does not include controller");

        Map<String, String> controller = only("controller", "CONTROLLER://localhost:9093");
        controller.put("security.inter.broker.protocol", "SSL");
        assertThat(BrokerConfig.of(controller).startupWarnings()).isEmpty();
        controller.remove("security.inter.broker.protocol");
        controller.put("inter.broker.listener.name", "INTERNAL");
        controller.put("listener.security.protocol.map", "CONTROLLER:PLAINTEXT,INTERNAL:SASL_SSL");
        assertThat(BrokerConfig.of(controller).startupWarnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"create.topic.policy.class.name", "alter.config.policy.class.name"})
    void policyAppliesOnlyToControllers(String setting) {
        Map<String, String> broker = only("broker", "PLAINTEXT://localhost:9092");
        broker.put("controller.quorum.voters", "2@localhost:9093");
        broker.put(setting, "com.example.Policy");
        assertThat(BrokerConfig.of(broker).startupWarnings())
                .containsExactly(setting + " is ignored because it only applies to controllers");

        Map<String, String> controller = only("controller", "CONTROLLER://localhost:9093");
        controller.put(setting, "com.example.Policy");
        controller.put("my.words", "no");
        assertThat(BrokerConfig.of(controller).startupWarnings())
                .containsExactly("Unknown settings are passed to plug-ins: my.words");
    }

    private static Map<String, String> only(String role, String listener) {
        Map<String, String> properties = minimal();
        properties.put("process.roles", role);
        properties.put("listeners", listener);
        return properties;
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void loadsFileWithAndWithoutByteOrderMark(String encoding) throws IOException {
        String text = "node.id=1\r\nbroker.rack=a\r\n";
        for (String mark : List.of("", "\uFEFF")) {
            Path file = Files.writeString(dir.resolve("p"), mark + text, Charset.forName(encoding));

            assertThat(ServerProperties.load(file))
                    .isEqualTo(Map.of("node.id", "1", "broker.rack", "a"));
        }
    }

    @Test
    void decodesNonAsciiDirectoryNameLikeKafka() throws IOException {
        for (String mark : List.of("", "\uFEFF")) {
            Path file = Files.writeString(dir.resolve("p"), mark + "#\nlog.dirs=/gr\u00F6\u00DFe");
            var theirs = Utils.loadProps(file.toString());

            assertThat(ServerProperties.load(file))
                    .containsEntry("log.dirs", theirs.getProperty("log.dirs"));
        }
    }

    @Test
    void warnsAboutGlobalSettingWithListenerPrefix() {
        Map<String, String> properties = minimal();
        properties.put("listener.name.plaintext.num.network.threads", "8");
        properties.put("listener.name.plaintext.num.io.threads", "8");
        properties.put("listener.name.plaintext.max.connections", "9");

        assertThat(BrokerConfig.of(properties).startupWarnings())
                .containsExactly(
                        "Ignoring settings that cannot be set per listener:"
                                + " listener.name.plaintext.num.io.threads");
    }

    @Test
    void warnsThatBrokerIdIsDeprecated() {
        Map<String, String> properties = minimal();
        properties.put("broker.id", "1");
        String warning =
                "broker.id is deprecated, and Kafka 5.0 will not read it; set only node.id=1";
        assertThat(BrokerConfig.of(properties).startupWarnings()).containsExactly(warning);

        properties.remove("node.id");
        assertThat(BrokerConfig.of(properties).withUpdateValidator(_ -> {}).startupWarnings())
                .containsExactly(warning);
    }

    @Test
    void warnsAboutSuspiciousValues() {
        Map<String, String> properties = minimal();
        properties.put("log.dirs", "/a,/a");
        properties.put("listener.name.plaintext.max.connections", "0");

        assertThat(BrokerConfig.of(properties).startupWarnings())
                .containsExactly(
                        "No client can connect because"
                                + " listener.name.plaintext.max.connections=0",
                        "Ignoring duplicate entries in log.dirs=/a,/a");
    }

    /// An unpaired surrogate stands in for any character that the locale cannot encode.
    @ParameterizedTest
    @ValueSource(strings = {"log.dirs", "log.dir", "metadata.log.dir"})
    void invalidPathErrorNamesSettingAndRemedy(String setting) {
        BrokerConfig config = with(setting, "/data/\uD800");

        assertThatThrownBy(() -> List.of(config.logDirs(), config.metadataLogDir()))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("for configuration " + setting)
                .hasMessageContaining("LC_ALL=C.UTF-8");
    }

    public static BrokerConfig with(String name, String value) {
        Map<String, String> properties = minimal();
        properties.put(name, value);
        return BrokerConfig.of(properties);
    }

    public static Map<String, String> minimal() {
        return new TreeMap<>(
                Map.of(
                        "process.roles", "broker,controller",
                        "node.id", "1",
                        "controller.quorum.voters", "1@localhost:9093",
                        "listeners", "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093",
                        "controller.listener.names", "CONTROLLER"));
    }
}
