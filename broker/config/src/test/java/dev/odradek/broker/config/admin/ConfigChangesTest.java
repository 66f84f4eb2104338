package dev.odradek.broker.config.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.DynamicRules;
import dev.odradek.broker.config.StartTest;
import dev.odradek.broker.config.TopicConfig;
import dev.odradek.broker.config.admin.ChangeOutcome.Accepted;
import dev.odradek.broker.config.admin.ChangeOutcome.Rejected;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.SupportLevel;
import dev.odradek.broker.config.table.LogSettings;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.config.table.Settings;
import dev.odradek.broker.config.table.TopicSettings;
import dev.odradek.controller.config.ConfigChange;
import dev.odradek.controller.config.ConfigChange.Operation;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigChangesTest {
    private final BrokerConfig broker = BrokerConfig.of(StartTest.minimal());
    private final ConfigChanges changes = new ConfigChanges(broker);

    @Test
    void appendsToAndSubtractsFromList() {
        var added =
                topic(Map.of(), new ConfigChange("cleanup.policy", Operation.APPEND, "compact"));
        assertThat(added)
                .isEqualTo(
                        new Accepted(
                                Map.of("cleanup.policy", Optional.of("delete,compact")),
                                Map.of("cleanup.policy", "delete,compact")));

        var taken =
                topic(
                        Map.of("cleanup.policy", "delete,compact"),
                        new ConfigChange("cleanup.policy", Operation.SUBTRACT, "delete"));
        assertThat(taken)
                .isEqualTo(
                        new Accepted(
                                Map.of("cleanup.policy", Optional.of("compact")),
                                Map.of("cleanup.policy", "compact")));
    }

    @Test
    void unusedThreadCountOfControllerListenerDoesNotBlockUpdates() {
        var properties = new HashMap<>(StartTest.minimal());
        properties.put("listener.name.controller.num.network.threads", "0");
        var node = new ConfigChanges(BrokerConfig.of(properties));

        assertThat(node.replace(Scope.BROKER, "", Map.of(), Map.of("log.retention.ms", "60000")))
                .isInstanceOf(Accepted.class);
    }

    @Test
    void rejectsAppendToNonListSetting() {
        assertRejected(
                topic(Map.of(), new ConfigChange("retention.ms", Operation.APPEND, "5")),
                40,
                "Can't APPEND to key retention.ms because its type is not LIST.");
    }

    @Test
    void topicChangeKeepsOtherSettingsAndSkipsUnchangedValues() {
        var outcome =
                topic(
                        Map.of("retention.ms", "5", "segment.ms", "7"),
                        new ConfigChange("retention.ms", Operation.SET, "5"),
                        new ConfigChange("segment.ms", Operation.DELETE, null));

        assertThat(outcome)
                .isEqualTo(
                        new Accepted(
                                Map.of("segment.ms", Optional.empty()),
                                Map.of("retention.ms", "5")));
    }

    @Test
    void rejectsUnknownAndInvalidTopicSettings() {
        assertRejected(
                topic(Map.of(), new ConfigChange("retention", Operation.SET, "5")),
                40,
                "Unknown topic config name: retention");
        assertRejected(
                topic(Map.of(), new ConfigChange("segment.bytes", Operation.SET, "5")),
                40,
                "Invalid value 5 for configuration segment.bytes: must be a 32-bit integer, at"
                        + " least 1048576");
        assertRejected(
                topic(
                        Map.of(),
                        new ConfigChange("max.compaction.lag.ms", Operation.SET, "5"),
                        new ConfigChange("min.compaction.lag.ms", Operation.SET, "6")),
                40,
                "conflict topic config setting min.compaction.lag.ms (6) > max.compaction.lag.ms"
                        + " (5)");
    }

    @Test
    void rejectsNameOfAnotherBroker() {
        assertRejected(
                changes.incremental(Scope.BROKER, "2", Map.of(), List.of()),
                42,
                "Unexpected broker id, expected 1, but received 2");
        assertRejected(
                changes.incremental(Scope.BROKER, "x", Map.of(), List.of()),
                42,
                "Node id must be an integer, but it is: x");
    }

    @ParameterizedTest
    @CsvSource({
        "log.retention.ms, 0",
        "log.roll.ms, 0",
        "log.roll.jitter.ms, -1",
        "max.connections.per.ip.overrides, h"
    })
    void controllerRejectsValueThatEveryBrokerWouldReject(String name, String value) {
        assertThat(ConfigChanges.validateForAnyBroker(Map.of(name, value), Map.of(), false))
                .isNotNull()
                .isEqualTo(broker("", name, value));
    }

    @Test
    void cordonsRelativeLogDirectoryByItsAbsolutePath() {
        var node = new ConfigChanges(StartTest.with("log.dirs", "data/a,data/b"));
        var cordon = Map.of("cordoned.log.dirs", Path.of("data/b").toAbsolutePath().toString());

        assertThat(node.replace(Scope.BROKER, "1", Map.of(), cordon)).isInstanceOf(Accepted.class);
    }

    @Test
    void acceptsOnlyDynamicBrokerSettings() {
        assertThat(broker("", "log.retention.ms", "60000")).isInstanceOf(Accepted.class);
        assertRejected(
                broker("1", "node.id", "7"),
                42,
                "Cannot update these configs dynamically: [node.id]");
        assertRejected(
                broker("", "listeners", "PLAINTEXT://localhost:9"),
                42,
                "Cannot update these configs at default cluster level, broker id must be"
                        + " specified: [listeners]");
        assertRejected(
                broker("1", "num.io.threads", "100"),
                42,
                "Dynamic thread count update validation failed for num.io.threads=100, value should"
                        + " not be greater than double the current value 8");
    }

    @Test
    void acceptsUnusedSecuritySettingsButRejectsProtocolChange() {
        assertThat(broker("1", "listener.name.plaintext.ssl.keystore.location", "/k"))
                .isInstanceOf(Accepted.class);
        assertThat(broker("1", "sasl.enabled.mechanisms", "PLAIN")).isInstanceOf(Accepted.class);
        assertRejected(
                broker("1", "listener.security.protocol.map", "PLAINTEXT:SSL,CONTROLLER:PLAINTEXT"),
                42,
                "Security protocol cannot be updated for existing listener PLAINTEXT");
    }

    @Test
    void rejectsAssignmentIntervalOutsideItsBounds() {
        for (String type : List.of("consumer", "share", "streams")) {
            String name = "group." + type + ".assignment.interval.ms";
            assertThat(broker("", name, "15000")).isInstanceOf(Accepted.class);
            assertThat(broker("", name, "15001")).isInstanceOf(Rejected.class);
        }
    }

    @Test
    void rejectsDynamicLimitThatBlocksAllConnections() {
        for (String name : List.of("max.connections", "max.connection.creation.rate")) {
            String forOneListener = "listener.name.plaintext." + name;
            for (String resource : List.of("", "1")) {
                assertThat(broker(resource, name, "1")).isInstanceOf(Accepted.class);
                assertThat(broker(resource, name, "0")).isInstanceOf(Rejected.class);
                assertThat(broker(resource, forOneListener, "1")).isInstanceOf(Accepted.class);
                assertThat(broker(resource, forOneListener, " 0")).isInstanceOf(Rejected.class);
            }
        }
        assertThat(broker("", "max.connections.per.ip", "0")).isInstanceOf(Rejected.class);
        assertThat(broker("", "listener.name.elsewhere.max.connections", "0"))
                .isInstanceOf(Rejected.class);
        assertRejected(
                broker("", "max.connections", "0"),
                42,
                "Invalid max.connections 0: must be at least 1, or no client could connect, not"
                        + " even to undo the change");
    }

    @Test
    void rejectsDeletionThatRestoresStaticLimitOfZero() {
        var locked = StartTest.with("max.connections", "0");
        var open = locked.withDynamic(Map.of("max.connections", "5"), Map.of());

        assertThat(
                        new ConfigChanges(open)
                                .incremental(
                                        Scope.BROKER,
                                        "",
                                        open.clusterDefaults(),
                                        List.of(
                                                new ConfigChange(
                                                        "max.connections",
                                                        Operation.DELETE,
                                                        null))))
                .isInstanceOf(Rejected.class);
    }

    @Test
    void subtractIgnoresWhitespaceAroundEntries() {
        assertThat(
                        topic(
                                Map.of("cleanup.policy", "delete , compact"),
                                new ConfigChange("cleanup.policy", Operation.SUBTRACT, "compact")))
                .isEqualTo(
                        new Accepted(
                                Map.of("cleanup.policy", Optional.of("delete")),
                                Map.of("cleanup.policy", "delete")));
    }

    @Test
    void dynamicValueAppliesUntilRemoved() {
        BrokerConfig changed =
                broker.withDynamic(
                        Map.of("log.retention.ms", "60000", "num.io.threads", "9"),
                        Map.of("num.io.threads", "10", "node.id", "5", "log.segment.bytes", "x"));

        assertThat(changed.get(LogSettings.LOG_RETENTION_MS)).isEqualTo(60000);
        assertThat(changed.get(NodeSettings.NUM_IO_THREADS)).isEqualTo(10);
        assertThat(changed.nodeId()).isEqualTo(1);
        assertThat(TopicConfig.of(changed, Map.of()).get(TopicSettings.RETENTION_MS))
                .isEqualTo(60000);
        assertThat(changed.withDynamic(Map.of(), Map.of()).get(NodeSettings.NUM_IO_THREADS))
                .isEqualTo(8);
    }

    @Test
    void warnsAboutDynamicChangesWithoutEffect() {
        BrokerConfig changed =
                broker.withDynamic(
                        Map.of(
                                "background.threads", "9",
                                "num.replica.fetchers", "1",
                                "log.retention.ms", "60000",
                                "listener.name.plaintext.max.connections", "5"),
                        Map.of(
                                "num.network.threads", "4",
                                "ssl.protocol", "TLSv1.2",
                                "listener.name.plaintext.message.max.bytes", "7"));

        assertThat(changed.dynamicWarnings())
                .containsExactly(
                        "background.threads=9 has no effect: background thread pools are sized by the node",
                        "listener.name.plaintext.message.max.bytes=7 has no effect: it cannot"
                                + " be set per listener; set message.max.bytes instead");
    }

    @Test
    void onlyTheEngineFactoryOfATlsListenerNeedsARestart() {
        var file = new HashMap<>(StartTest.minimal());
        file.put("listener.security.protocol.map", "PLAINTEXT:SSL,CONTROLLER:SSL");

        BrokerConfig changed =
                BrokerConfig.of(file)
                        .withDynamic(
                                Map.of(),
                                Map.of(
                                        "ssl.client.auth",
                                        "required",
                                        "ssl.engine.factory.class",
                                        "org.example.Engines"));

        assertThat(changed.dynamicWarnings())
                .singleElement()
                .asString()
                .startsWith("ssl.engine.factory.class=");
    }

    /// All other settings cannot be updated dynamically, so they need no such mark.
    @Test
    void onlyDynamicSettingsAreMarkedForNewListeners() {
        assertThat(Settings.all())
                .filteredOn(setting -> setting.supportLevel() == SupportLevel.FOR_NEW_LISTENERS)
                .isNotEmpty()
                .allMatch(setting -> DynamicRules.isDynamic(setting.name()));
    }

    @Test
    void rejectsInternalNameForDeadLetterTopic() {
        var change = new ConfigChange("errors.deadletterqueue.topic.name", Operation.SET, "__dlq");

        assertRejected(
                changes.incremental(Scope.GROUP, "g", Map.of(), List.of(change)),
                40,
                "errors.deadletterqueue.topic.name: DLQ topic name must not start with '__'");
    }

    @Test
    void validatesGroupAndClientMetricsConfigs() {
        assertRejected(
                changes.incremental(
                        Scope.GROUP,
                        "g",
                        Map.of(),
                        List.of(
                                new ConfigChange(
                                        "consumer.session.timeout.ms", Operation.SET, "100"))),
                40,
                "consumer.session.timeout.ms must be greater than or equal to"
                        + " group.consumer.min.session.timeout.ms");
        assertRejected(
                changes.incremental(
                        Scope.CLIENT_METRICS,
                        "m",
                        Map.of(),
                        List.of(new ConfigChange("interval.ms", Operation.SET, "5"))),
                42,
                "Invalid value 5 for interval.ms, interval must be between 100 and 3600000 (1"
                        + " hour)");
    }

    @Test
    void replaceRemovesOmittedSettings() {
        assertThat(
                        changes.replace(
                                Scope.TOPIC,
                                "t",
                                Map.of("retention.ms", "5"),
                                Map.of("segment.ms", "7")))
                .isEqualTo(
                        new Accepted(
                                Map.of(
                                        "retention.ms", Optional.empty(),
                                        "segment.ms", Optional.of("7")),
                                Map.of("segment.ms", "7")));
    }

    private ChangeOutcome topic(Map<String, String> existing, ConfigChange... wanted) {
        return changes.incremental(Scope.TOPIC, "t", existing, List.of(wanted));
    }

    private ChangeOutcome broker(String resource, String name, String value) {
        return changes.incremental(
                Scope.BROKER,
                resource,
                Map.of(),
                List.of(new ConfigChange(name, Operation.SET, value)));
    }

    private static void assertRejected(ChangeOutcome outcome, int code, String message) {
        assertThat(outcome).isEqualTo(new Rejected((short) code, message));
    }
}
