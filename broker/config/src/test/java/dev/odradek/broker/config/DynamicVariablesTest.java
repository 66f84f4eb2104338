package dev.odradek.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.admin.ChangeOutcome;
import dev.odradek.broker.config.admin.ClusterConfigRules;
import dev.odradek.broker.config.admin.ConfigChanges;
import dev.odradek.broker.config.admin.ConfigEntries;
import dev.odradek.broker.config.admin.ConfigEntry;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.table.StreamsGroupSettings;
import dev.odradek.broker.config.table.TopicSettings;
import dev.odradek.controller.spi.ApiError;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.Provenance;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.metadata.ConfigRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests config provider variables in dynamic broker configs (KIP-421).
class DynamicVariablesTest {
    private static final String PACKAGE = "org.apache.kafka.common.config.provider.";
    private static final Map<String, String> PROVIDERS =
            Map.of(
                    "config.providers",
                    "file,env",
                    "config.providers.file.class",
                    PACKAGE + "FileConfigProvider",
                    "config.providers.env.class",
                    PACKAGE + "EnvVarConfigProvider");
    private static final String PASSWORD = "listener.name.clients.ssl.keystore.password";
    private static final String LOCATION = "listener.name.clients.ssl.keystore.location";

    private Path values;
    private BrokerConfig broker;

    @BeforeEach
    void writeValues(@TempDir Path directory) throws IOException {
        values = directory.resolve("values");
        Files.writeString(values, "size=2000\nisr=2\nsecret=Hunter2,Swordfish\n");
        broker = node(PROVIDERS);
    }

    private static BrokerConfig node(Map<String, String> more) {
        Map<String, String> file = new HashMap<>(StartTest.minimal());
        file.putAll(more);
        return BrokerConfig.of(file)
                .withProviders(
                        Map.of("RETENTION", "5000"),
                        (setting, _, _) -> {
                            throw new InvalidSettingException(setting + " is unavailable");
                        });
    }

    private String variable(String key) {
        return "${file:" + values + ":" + key + "}";
    }

    private static ChangeOutcome change(BrokerConfig config, Map<String, String> wanted) {
        return new ConfigChanges(config)
                .replace(
                        Scope.BROKER,
                        Integer.toString(config.nodeId()),
                        config.brokerOverrides(),
                        wanted);
    }

    private static String rejection(BrokerConfig config, Map<String, String> wanted) {
        ChangeOutcome outcome = change(config, wanted);
        assertThat(outcome).isInstanceOf(ChangeOutcome.Rejected.class);
        return ((ChangeOutcome.Rejected) outcome).message();
    }

    @Test
    void resolvesVariablesInClusterDefaultsAndBrokerOverrides() {
        BrokerConfig config =
                broker.withDynamic(
                        Map.of("log.retention.ms", "${env:RETENTION}"),
                        Map.of(
                                "message.max.bytes",
                                variable("size"),
                                PASSWORD,
                                variable("secret")));

        assertThat(config.effective())
                .containsEntry("log.retention.ms", "5000")
                .containsEntry("message.max.bytes", "2000")
                .containsEntry(PASSWORD, "Hunter2,Swordfish");
        assertThat(config.problems()).isEmpty();
    }

    @Test
    void usesProvidersThatAreDefinedAtRunTime() {
        BrokerConfig config =
                node(Map.of())
                        .withDynamic(PROVIDERS, Map.of("message.max.bytes", variable("size")));

        assertThat(config.effective()).containsEntry("message.max.bytes", "2000");
        assertThat(config.dynamicWarnings()).isEmpty();
    }

    @Test
    void validatesTheValueAndStoresTheVariable() {
        Map<String, String> validated = new HashMap<>();
        BrokerConfig config =
                broker.withUpdateValidator(wanted -> validated.putAll(wanted.effective()));
        Map<String, String> wanted =
                Map.of(PASSWORD, variable("secret"), "message.max.bytes", variable("size"));

        assertThat(change(config, wanted))
                .isInstanceOfSatisfying(
                        ChangeOutcome.Accepted.class,
                        accepted -> assertThat(accepted.stored()).isEqualTo(wanted));
        assertThat(validated).containsEntry(PASSWORD, "Hunter2,Swordfish");
    }

    @Test
    void readsARotatedValueAtTheNextChange() throws IOException {
        Map<String, String> stored = Map.of(PASSWORD, variable("secret"));
        BrokerConfig before = broker.withDynamic(Map.of(), stored);
        Files.writeString(values, "secret=rotated\n");

        assertThat(before.withDynamic(Map.of(), stored).effective())
                .containsEntry(PASSWORD, "rotated");
    }

    @Test
    void keepsTheLastValueWhileAProviderFails() throws IOException {
        Map<String, String> stored = Map.of("message.max.bytes", variable("size"));
        BrokerConfig before = broker.withDynamic(Map.of(), stored);
        Files.delete(values);

        BrokerConfig after =
                before.withDynamic(Map.of("log.retention.ms", "${env:RETENTION}"), stored);

        assertThat(after.effective())
                .containsEntry("message.max.bytes", "2000")
                .containsEntry("log.retention.ms", "5000");
        assertThat(after.problems())
                .singleElement()
                .asString()
                .contains("message.max.bytes", "no such file");
        assertThat(
                        change(
                                after,
                                Map.of(
                                        "message.max.bytes",
                                        variable("size"),
                                        "max.connections",
                                        "10")))
                .isInstanceOf(ChangeOutcome.Accepted.class);
    }

    @Test
    void retainsAllRecordsIfRetentionCannotBeResolvedAtStartup() throws IOException {
        Files.delete(values);

        BrokerConfig config =
                broker.withDynamic(Map.of("log.retention.ms", variable("size")), Map.of());

        assertThat(TopicConfig.of(config, Map.of()).get(TopicSettings.RETENTION_MS)).isEqualTo(-1);
    }

    @Test
    void rejectsANewVariableWhoseProviderFails() throws IOException {
        Files.delete(values);

        assertThat(rejection(broker, Map.of(PASSWORD, variable("secret"))))
                .contains(PASSWORD, "no such file");
    }

    @Test
    void rejectsAProviderChangeThatBreaksAStoredVariable() {
        BrokerConfig config = broker.withDynamic(Map.of(), Map.of(PASSWORD, variable("secret")));

        assertThat(
                        rejection(
                                config,
                                Map.of(
                                        PASSWORD,
                                        variable("secret"),
                                        "config.providers.file.class",
                                        "org.example.Missing")))
                .contains("config.providers.file.class is unavailable");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "message.max.bytes",
                "compression.type",
                "log.cleanup.policy",
                "max.connections.per.ip.overrides",
                "cordoned.log.dirs",
                "listeners",
                "listener.security.protocol.map"
            })
    void errorsAndWarningsShowTheVariableInsteadOfItsValue(String name) {
        Map<String, String> wanted = Map.of(name, variable("secret"));

        assertThat(rejection(broker, wanted))
                .contains(variable("secret"))
                .doesNotContainIgnoringCase("hunter2", "swordfish");
        assertThat(broker.withDynamic(Map.of(), wanted).dynamicWarnings().toString())
                .contains(name)
                .doesNotContainIgnoringCase("hunter2", "swordfish");
    }

    @Test
    void updateValidationErrorDoesNotLeakPartOfValue() {
        BrokerConfig config =
                broker.withUpdateValidator(_ -> {
                    throw new InvalidSettingException("Cannot load SWORDFISH");
                });

        assertThat(rejection(config, Map.of(LOCATION, variable("secret"))))
                .doesNotContainIgnoringCase("swordfish");
        assertThat(rejection(config, Map.of("message.max.bytes", variable("size"))))
                .isEqualTo("Cannot load SWORDFISH");
    }

    @Test
    void describesTextByItsVariableAndNumbersByTheirValue() {
        BrokerConfig config =
                broker.withDynamic(
                        Map.of(
                                "message.max.bytes",
                                variable("size"),
                                "metric.reporters",
                                variable("secret")),
                        Map.of(PASSWORD, variable("secret"), LOCATION, variable("secret")));
        List<ConfigEntry> own = ConfigEntries.ofBroker(config);

        assertThat(
                        own.toString()
                                + ConfigEntries.ofClusterDefault(config)
                                + config.dynamicWarnings())
                .doesNotContain("Hunter2");
        assertThat(own)
                .filteredOn(entry ->
                        entry.name().equals(LOCATION) || entry.name().equals("metric.reporters"))
                .extracting(ConfigEntry::value)
                .containsExactly(variable("secret"), variable("secret"));
        assertThat(own)
                .filteredOn(entry -> entry.name().equals("message.max.bytes"))
                .extracting(ConfigEntry::value)
                .containsExactly("2000");
    }

    @Test
    void theControllerAcceptsAVariableThatOnlyTheBrokerCanResolve() {
        var rules =
                new ClusterConfigRules(
                        () -> node(Map.of()),
                        StreamsGroupSettings.GROUP_STREAMS_ASSIGNORS.defaultValue());

        for (ConfigResource resource :
                List.of(ConfigResource.ALL_BROKERS, ConfigResource.broker(77))) {
            assertThat(
                            rules.validate(
                                    resource,
                                    Map.of("message.max.bytes", variable("size")),
                                    Map.of()))
                    .isEqualTo(ApiError.NONE);
            assertThat(
                            rules.validate(resource, Map.of("log.dirs", variable("size")), Map.of())
                                    .isFailure())
                    .isTrue();
        }
    }

    @Test
    void theControllerUsesResolvedTopicDefaults() {
        var delta = new ImageDelta(ClusterImage.EMPTY);
        delta.replay(
                VersionedRecord.of(
                        new ConfigRecord()
                                .resourceType(ConfigResource.Type.BROKER.code())
                                .resourceName("")
                                .name("min.insync.replicas")
                                .value(variable("isr")),
                        0));
        var configs = delta.apply(Provenance.NONE).configs();
        BrokerConfig config = broker.withDynamic(configs.of(ConfigResource.ALL_BROKERS), Map.of());

        assertThat(
                        new ClusterConfigRules(
                                        () -> config,
                                        StreamsGroupSettings.GROUP_STREAMS_ASSIGNORS.defaultValue())
                                .topicValue(configs, "orders", "min.insync.replicas"))
                .isEqualTo("2");
    }
}
