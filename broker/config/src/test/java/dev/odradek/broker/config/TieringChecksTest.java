package dev.odradek.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.odradek.broker.config.admin.ChangeOutcome;
import dev.odradek.broker.config.admin.ChangeOutcome.Accepted;
import dev.odradek.broker.config.admin.ChangeOutcome.Rejected;
import dev.odradek.broker.config.admin.ConfigChanges;
import dev.odradek.broker.config.admin.ConfigEntries;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.table.TopicSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TieringChecksTest {
    private static final String ENABLED = "remote.log.storage.system.enable=true";
    private static final String TIERED = "remote.storage.enable=true";

    @ParameterizedTest
    @ValueSource(strings = {"ms", "bytes"})
    void acceptsTheSameTopicConfigsAsKafka(String unit) {
        List<Map<String, String>> proposals = List.of(Map.of());
        proposals = times(proposals, "remote.storage.enable", "true", "false");
        proposals = times(proposals, "cleanup.policy", "delete", "", "compact,delete");
        proposals = times(proposals, "retention." + unit, "-1", "10");
        proposals = times(proposals, "local.retention." + unit, "-2", "-1", "9", "10", "11");
        proposals = times(proposals, "remote.copy.lag." + unit, "-1", "10", "11");
        proposals = times(proposals, "remote.log.copy.disable", "true", "false");
        proposals = times(proposals, "remote.log.delete.on.disable", "true", "false");

        assertAgreesWithKafka(true, Map.of(), proposals);
        assertAgreesWithKafka(true, parse(TIERED), proposals);
        assertAgreesWithKafka(false, Map.of(), proposals);
    }

    private static void assertAgreesWithKafka(
            boolean isEnabled, Map<String, String> existing, List<Map<String, String>> proposals) {
        var changes = new ConfigChanges(node("remote.log.storage.system.enable=" + isEnabled));
        for (Map<String, String> proposed : proposals) {
            Throwable kafka =
                    catchThrowable(() ->
                            LogConfig.validate(
                                    existing, proposed, Map.of("segment.ms", "1000"), isEnabled));
            Rejected own = changes.validate(Scope.TOPIC, "t", proposed, existing);
            assertThat(own == null).as("%s: %s; %s", proposed, own, kafka).isEqualTo(kafka == null);
        }
    }

    private static List<Map<String, String>> times(
            List<Map<String, String>> configs, String name, String... values) {
        List<Map<String, String>> product = new ArrayList<>();
        for (Map<String, String> config : configs) {
            for (String value : values) {
                product.add(new HashMap<>(config));
                product.getLast().put(name, value);
            }
        }
        return product;
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    cleanup.policy=compact | Compacted topics cannot use remote log storage
                    retention.ms=10 local.retention.ms=11 | local.retention.ms: must not exceed retention.ms=10
                    local.retention.ms=-1 | must not be unlimited with retention.ms=604800000
                    local.retention.ms=5 remote.copy.lag.ms=6 | lag.ms: must not exceed local.retention.ms=5
                    local.retention.bytes=5 remote.log.copy.disable=true | must be -2 or equal to retention.bytes=-1
                    """)
    void namesTheConflictOfATieredTopic(String settings, String message) {
        ChangeOutcome outcome =
                new ConfigChanges(node(ENABLED))
                        .replace(Scope.TOPIC, "t", Map.of(), parse(TIERED + " " + settings));

        assertRejected(outcome, 40, message);
    }

    @Test
    void namesTheControllerThatLacksTheSwitch() {
        assertRejected(
                new ConfigChanges(node("")).replace(Scope.TOPIC, "t", Map.of(), parse(TIERED)),
                40,
                "Set remote.log.storage.system.enable=true on all brokers and controllers; node 1");
    }

    @Test
    void storedConflictBlocksTieringButNotOtherChanges() {
        var changes = new ConfigChanges(node(ENABLED));
        String conflict = "retention.ms=10 local.retention.ms=11 ";

        assertThat(
                        changes.replace(
                                Scope.TOPIC,
                                "t",
                                parse(conflict + TIERED),
                                parse(conflict + TIERED + " segment.ms=5")))
                .isInstanceOf(Accepted.class);
        assertRejected(
                changes.replace(Scope.TOPIC, "t", parse(conflict), parse(conflict + TIERED)),
                40,
                "must not exceed");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    log.retention.bytes=9 log.remote.copy.lag.bytes=10 | must not exceed log.retention.bytes=9
                    log.retention.ms=9 log.local.retention.ms=10 | log.local.retention.ms: must not exceed log.retention.ms=9
                    remote.log.reader.threads=21 | should not be greater than double
                    """)
    void rejectsConflictingBrokerDefaults(String settings, String message) {
        assertRejected(
                new ConfigChanges(node("")).replace(Scope.BROKER, "", Map.of(), parse(settings)),
                42,
                message);
    }

    /// Earlier releases accepted these defaults. Ignoring the retention could delete records.
    @Test
    void appliesStoredBrokerDefaultsThatConflict() {
        Map<String, String> stored = parse("log.retention.ms=9 log.local.retention.ms=10");
        BrokerConfig broker = node(ENABLED).withDynamic(stored, Map.of());

        assertThat(TopicConfig.of(broker, Map.of()).get(TopicSettings.RETENTION_MS)).isEqualTo(9);
        var proposed = new HashMap<>(stored);
        proposed.put("log.roll.ms", "5");
        assertThat(new ConfigChanges(broker).replace(Scope.BROKER, "", stored, proposed))
                .isInstanceOf(Accepted.class);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    log.retention.hours=1 log.local.retention.ms=3600001 | must not exceed log.retention.ms=3600000
                    remote.log.metadata.manager.listener.name=CONTROLLER | advertised broker listeners [PLAINTEXT]
                    """)
    void validatesTheFileOnlyIfTieringIsEnabled(String settings, String message) {
        assertThat(node(settings).isBroker()).isTrue();
        assertThatThrownBy(() -> node(ENABLED + " " + settings)).hasMessageContaining(message);
    }

    @Test
    void dedicatedControllerIgnoresTheSettingsOfBrokers() {
        BrokerConfig controller =
                BrokerConfig.of(
                        parse(
                                ENABLED
                                        + " process.roles=controller node.id=1 controller.listener.names=CONTROLLER"
                                        + " listeners=CONTROLLER://localhost:1 controller.quorum.voters=1@localhost:1"
                                        + " remote.log.metadata.manager.listener.name=PLAINTEXT"));

        assertThat(new ConfigChanges(controller).replace(Scope.TOPIC, "t", Map.of(), parse(TIERED)))
                .isInstanceOf(Accepted.class);
    }

    @Test
    void settingsOfStoreAndCatalogAreKnownAndHidden() {
        BrokerConfig broker =
                node(ENABLED + " rsm.config.storage.aws.access.key.id=hush rlmm.config.x=hush");

        assertThat(broker.startupWarnings()).isEmpty();
        assertThat(ConfigEntries.ofBroker(broker).toString())
                .contains("rsm.config.storage.aws.access.key.id", "rlmm.config.x")
                .doesNotContain("hush");
    }

    private static void assertRejected(ChangeOutcome outcome, int errorCode, String message) {
        assertThat(outcome)
                .isInstanceOfSatisfying(
                        Rejected.class,
                        rejected -> {
                            assertThat(rejected.errorCode()).isEqualTo((short) errorCode);
                            assertThat(rejected.message()).contains(message);
                        });
    }

    private static BrokerConfig node(String settings) {
        Map<String, String> properties = StartTest.minimal();
        properties.putAll(parse(settings));
        return BrokerConfig.of(properties);
    }

    private static Map<String, String> parse(String settings) {
        Map<String, String> parsed = new HashMap<>();
        for (String entry : settings.split(" ", -1)) {
            if (!entry.isEmpty()) {
                int equals = entry.indexOf('=');
                parsed.put(entry.substring(0, equals), entry.substring(equals + 1));
            }
        }
        return parsed;
    }
}
