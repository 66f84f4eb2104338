package dev.odradek.broker.config;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.admin.ChangeOutcome;
import dev.odradek.broker.config.admin.ChangeOutcome.Accepted;
import dev.odradek.broker.config.admin.ChangeOutcome.Rejected;
import dev.odradek.broker.config.admin.ClusterConfigRules;
import dev.odradek.broker.config.admin.ConfigChanges;
import dev.odradek.broker.config.admin.ConfigEntries;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.config.table.Settings;
import dev.odradek.broker.config.table.StreamsGroupSettings;
import dev.odradek.broker.config.table.TopicSettings;
import dev.odradek.controller.config.ConfigChange;
import dev.odradek.controller.config.ConfigChange.Operation;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ConfigsImage;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// Tests config values that are already in the cluster metadata, as other releases or operators may
/// have written them.
class StoredValuesTest {
    private final BrokerConfig broker = BrokerConfig.of(StartTest.minimal());

    @Test
    void reportsThatATopicIsNotTiered() {
        BrokerConfig config = BrokerConfig.of(QuickStart.properties(Path.of("data"), List.of()));

        assertThat(TopicConfig.of(config, Map.of("remote.storage.enable", "false")).problems())
                .isEmpty();
        assertThat(TopicConfig.of(config, Map.of("remote.storage.enable", "true")).problems())
                .singleElement()
                .asString()
                .startsWith("remote.storage.enable=true has no effect");
    }

    @Test
    void duplicateCompactPolicyDoesNotEnableDeletion() {
        TopicConfig topic = topic(Map.of("cleanup.policy", "compact,compact"));

        assertThat(topic.isCompacted()).isTrue();
        assertThat(topic.isDeleted()).isFalse();
        assertThat(topic.problems()).isEmpty();
    }

    @Test
    void ignoresWhitespaceAroundValues() {
        TopicConfig topic =
                topic(
                        Map.of(
                                "min.insync.replicas",
                                " 3 ",
                                "preallocate",
                                " true",
                                "cleanup.policy",
                                " compact , delete "));

        assertThat(topic.get(TopicSettings.MIN_INSYNC_REPLICAS)).isEqualTo(3);
        assertThat(topic.get(TopicSettings.PREALLOCATE)).isTrue();
        assertThat(topic.isCompacted() && topic.isDeleted()).isTrue();
    }

    @Test
    void unparsableValuesFallBackToRetainingRecords() {
        BrokerConfig shortRetention =
                broker.withDynamic(
                        Map.of(
                                "log.retention.ms", "1000",
                                "log.retention.bytes", "1000",
                                "unclean.leader.election.enable", "true"),
                        Map.of());

        TopicConfig topic =
                TopicConfig.of(
                        shortRetention,
                        Map.of(
                                "cleanup.policy", "compact,tier",
                                "retention.ms", "one year",
                                "retention.bytes", "1e12",
                                "min.compaction.lag.ms", "1d",
                                "unclean.leader.election.enable", "no"));

        assertThat(topic.isCompacted() || topic.isDeleted()).isFalse();
        assertThat(topic.get(TopicSettings.RETENTION_MS)).isEqualTo(-1);
        assertThat(topic.get(TopicSettings.RETENTION_BYTES)).isEqualTo(-1);
        assertThat(topic.get(TopicSettings.MIN_COMPACTION_LAG_MS)).isEqualTo(Long.MAX_VALUE);
        assertThat(topic.get(TopicSettings.UNCLEAN_LEADER_ELECTION_ENABLE)).isFalse();
        assertThat(topic.problems())
                .hasSize(5)
                .contains(
                        "Invalid value one year for configuration retention.ms: must be a"
                                + " 64-bit integer, at least -1; using -1 until it is changed");
    }

    @Test
    void clampsOutOfRangeNumber() {
        BrokerConfig changed = broker.withDynamic(Map.of("log.segment.bytes", "500000"), Map.of());

        assertThat(topic(Map.of("segment.bytes", "500000")).get(TopicSettings.SEGMENT_BYTES))
                .isEqualTo(1048576);
        assertThat(TopicConfig.of(changed, Map.of()).get(TopicSettings.SEGMENT_BYTES))
                .isEqualTo(1048576);
        assertThat(changed.problems())
                .containsExactly(
                        "Invalid value 500000 for configuration log.segment.bytes: must be a"
                                + " 32-bit integer, at least 1048576; using 1048576 until it is"
                                + " changed");
    }

    @Test
    void ignoresOnlyTheValueThatConflictsWithStaticConfig() {
        BrokerConfig changed =
                StartTest.with("log.dirs", "/a")
                        .withDynamic(
                                Map.of("log.retention.ms", "-1"),
                                Map.of("cordoned.log.dirs", "/gone", "num.io.threads", "9"));

        assertThat(TopicConfig.of(changed, Map.of()).get(TopicSettings.RETENTION_MS)).isEqualTo(-1);
        assertThat(changed.get(NodeSettings.NUM_IO_THREADS)).isEqualTo(9);
        assertThat(changed.cordonedLogDirs()).isEmpty();
        assertThat(changed.problems())
                .singleElement()
                .asString()
                .startsWith("cordoned.log.dirs is ignored: Invalid value /gone");
    }

    /// The config tool deletes only the configs that DescribeConfigs lists.
    @Test
    void removedTopicConfigIsListedAndCanBeDeleted() {
        String name = "message.format.version";
        var stored = Map.of(name, "0.10.2");
        var deletion = List.of(new ConfigChange(name, Operation.DELETE, null));

        assertThat(ConfigEntries.ofTopic(broker, stored))
                .anyMatch(entry -> entry.name().equals(name) && entry.value() == null);
        assertThat(new ConfigChanges(broker).incremental(Scope.TOPIC, "t", stored, deletion))
                .isInstanceOf(Accepted.class);
    }

    @ParameterizedTest
    @CsvSource({
        "message.format.version, 0.10.2.1, 0.10",
        "message.format.version, 0.9.0, 0.9.0-IV0",
        "message.format.version, 2.8.1, 2.8.",
        "message.format.version, 3.0-IV1, 3.0-IV2",
        "message.format.version, 3.9, 4.0",
        "message.downconversion.enable, ' TRUE', yes",
    })
    void validatesRemovedTopicConfigsAsKafka39Does(String name, String valid, String invalid) {
        var old = Map.of("message.downconversion.enable", "false");
        assertThat(change(Scope.TOPIC, "t", old, name, valid)).isInstanceOf(Accepted.class);
        assertThat(rejection(broker, name, invalid)).startsWith("Invalid value " + invalid);
        assertThat(rejection(StartTest.with("odradek.legacy.requests", "false"), name, valid))
                .isEqualTo("Unknown topic config name: " + name);
    }

    @Test
    void rejectsTimestampDifferenceAndNamesItsReplacements() {
        String name = "message.timestamp.difference.max.ms";
        assertThat(rejection(broker, name, "5"))
                .contains(
                        name, "message.timestamp.before.max.ms", "message.timestamp.after.max.ms");
        assertThat(rejection(StartTest.with("odradek.legacy.requests", "false"), name, "5"))
                .isEqualTo("Unknown topic config name: " + name);
    }

    private static String rejection(BrokerConfig node, String name, String value) {
        var changes = new ConfigChanges(node);
        return requireNonNull(changes.validate(Scope.TOPIC, "t", Map.of(name, value), Map.of()))
                .message();
    }

    @Test
    void invalidStoredValuesDoNotBlockOtherChanges() {
        var old =
                Map.of(
                        "message.format.version", "3.0-IV1",
                        "segment.bytes", "500000",
                        "remote.storage.enable", "true");
        assertThat(change(Scope.TOPIC, "t", old, "retention.ms", "5")).isInstanceOf(Accepted.class);
        assertThat(change(Scope.TOPIC, "t", old, "segment.bytes", "400000"))
                .isInstanceOf(Rejected.class);
        assertThat(change(Scope.TOPIC, "t", old, "message.timestamp.difference.max.ms", "5"))
                .isInstanceOf(Rejected.class);

        var forAll = Map.of("log.segment.bytes", "500000", "max.connections.per.ip", "0");
        assertThat(change(Scope.BROKER, "", forAll, "log.retention.ms", "5"))
                .isInstanceOf(Accepted.class);
        assertThat(change(Scope.BROKER, "", forAll, "log.segment.bytes", "400000"))
                .isInstanceOf(Rejected.class);

        var group = Map.of("consumer.session.timeout.ms", "5", "consumer.assignor", "x");
        assertThat(change(Scope.GROUP, "g", group, "share.auto.offset.reset", "earliest"))
                .isInstanceOf(Accepted.class);
        assertThat(change(Scope.GROUP, "g", group, "consumer.session.timeout.ms", "6"))
                .isInstanceOf(Rejected.class);

        var metrics = Map.of("interval.ms", "5", "filter", "x");
        assertThat(change(Scope.CLIENT_METRICS, "m", metrics, "metrics", "a"))
                .isInstanceOf(Accepted.class);
        assertThat(change(Scope.CLIENT_METRICS, "m", metrics, "interval.ms", "6"))
                .isInstanceOf(Rejected.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "max.connections",
                "max.connection.creation.rate",
                "listener.name.plaintext.max.connections",
                "listener.name.plaintext.max.connection.creation.rate",
                "log.cleaner.threads",
            })
    void ignoresStoredLimitBelowOne(String name) {
        Setting<?> setting =
                requireNonNull(Settings.find(Scope.BROKER, BrokerSynonyms.baseName(name)));
        for (String belowOne : List.of("0", " 0", "-7")) {
            for (BrokerConfig changed :
                    List.of(
                            broker.withDynamic(Map.of(name, belowOne), Map.of()),
                            broker.withDynamic(Map.of(), Map.of(name, belowOne)))) {
                assertThat(changed.getForListener("PLAINTEXT", setting))
                        .isEqualTo(broker.get(setting));
                assertThat(changed.problems())
                        .singleElement()
                        .asString()
                        .startsWith(name + " is ignored: ")
                        .containsPattern("be at least 1(,|$)");
            }
        }
    }

    @Test
    void controllerParsesStoredValuesLikeBrokers() {
        var rules =
                new ClusterConfigRules(
                        () -> broker, StreamsGroupSettings.GROUP_STREAMS_ASSIGNORS.defaultValue());
        ConfigsImage configs =
                new ConfigsImage(
                        TreePMap.<ConfigResource, PSortedMap<String, String>>empty()
                                .plus(
                                        ConfigResource.topic("t"),
                                        TreePMap.singleton("min.insync.replicas", " 2"))
                                .plus(
                                        ConfigResource.ALL_BROKERS,
                                        TreePMap.singleton("min.insync.replicas", "3 ")
                                                .plus("unclean.leader.election.enable", " true")));

        assertThat(rules.topicValue(configs, "t", "min.insync.replicas")).isEqualTo("2");
        assertThat(rules.topicValue(configs, "other", "min.insync.replicas")).isEqualTo("3");
        assertThat(rules.topicValue(configs, "t", "unclean.leader.election.enable"))
                .isEqualTo("true");
        assertThat(rules.stored(ConfigResource.Type.TOPIC, "min.insync.replicas", " 2"))
                .isEqualTo("2");
    }

    private TopicConfig topic(Map<String, String> overrides) {
        return TopicConfig.of(broker, overrides);
    }

    private ChangeOutcome change(
            Scope scope, String resource, Map<String, String> stored, String name, String value) {
        return new ConfigChanges(broker)
                .incremental(
                        scope,
                        resource,
                        stored,
                        List.of(new ConfigChange(name, Operation.SET, value)));
    }
}
