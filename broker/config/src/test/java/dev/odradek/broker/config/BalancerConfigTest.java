package dev.odradek.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.config.admin.ChangeOutcome;
import dev.odradek.broker.config.admin.ClusterConfigRules;
import dev.odradek.broker.config.admin.ConfigChanges;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.table.StreamsGroupSettings;
import dev.odradek.controller.config.ConfigChange;
import dev.odradek.metadata.BalancerMode;
import dev.odradek.metadata.BalancerSettings;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ConfigsImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.pcollections.TreePMap;

/// Tests the `odradek.balancer.` settings.
class BalancerConfigTest {
    private static final String PREFIX = "odradek.balancer.";
    private static final String MODE = PREFIX + "mode";

    private final BrokerConfig node = withFile(Map.of(MODE, "balance"));
    private final ClusterConfigRules rules =
            new ClusterConfigRules(
                    () -> node, StreamsGroupSettings.GROUP_STREAMS_ASSIGNORS.defaultValue());

    static Stream<Arguments> invalidValues() {
        return Stream.of(
                Arguments.of(MODE, "on", "one of off, advise, heal, balance"),
                Arguments.of(PREFIX + "drain", "4,five", "containing broker IDs"),
                Arguments.of(PREFIX + "drain", "-1", "containing broker IDs"),
                Arguments.of(PREFIX + "exclude", "orders(", "RE2 syntax"),
                Arguments.of(PREFIX + "exclude", "(a)\\1", "RE2 syntax"),
                Arguments.of(PREFIX + "exclude", "((a{1000}){1000}){1000}", "moderate size"),
                Arguments.of(PREFIX + "dead.ms", "-1", "at least 0"),
                Arguments.of(PREFIX + "disk.percent", "101", "from 1 to 100"),
                Arguments.of(PREFIX + "bytes.per.second", "0", "at least 1"),
                Arguments.of(PREFIX + "frozen.ms", "1s", "integer"));
    }

    @Test
    void isOffByDefault() {
        assertThat(withFile(Map.of()).balancer()).isEqualTo(BalancerSettings.DEFAULTS);
    }

    @Test
    void clusterDefaultsOverrideTheFile() {
        var stored = Map.of(PREFIX + "drain", "5, 4", PREFIX + "exclude", "logs-.*", MODE, "heal");

        for (BalancerSettings settings :
                List.of(
                        node.withDynamic(stored, Map.of()).balancer(),
                        rules.balancer(image(stored)).settings())) {
            assertThat(settings.mode()).isEqualTo(BalancerMode.HEAL);
            assertThat(settings.drain()).containsExactly(4, 5);
            assertThat(settings.isExcluded()).accepts("logs-1").rejects("old-logs-1");
        }
        assertThat(rules.balancer(ConfigsImage.EMPTY).settings().mode())
                .isEqualTo(BalancerMode.BALANCE);
    }

    /// Redpanda issue 26282: a limit of 0 crashed the node.
    @ParameterizedTest
    @MethodSource("invalidValues")
    void rejectsAnInvalidValueInTheFileAtTheBrokerAndAtTheController(
            String name, String value, String rule) {
        assertThatThrownBy(() -> withFile(Map.of(name, value)))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContainingAll(name, value, rule);
        assertThat(set("", Map.of(), name, value))
                .isInstanceOfSatisfying(
                        ChangeOutcome.Rejected.class,
                        rejected -> assertThat(rejected.message()).contains(name, value, rule));
        assertThat(
                        rules.validate(ConfigResource.ALL_BROKERS, Map.of(name, value), Map.of())
                                .message())
                .contains(name, value, rule);
    }

    @ParameterizedTest
    @MethodSource("invalidValues")
    void onlyAdvisesWhileKafkaHasStoredAnInvalidValue(String name, String value, String rule) {
        var stored = Map.of(name, value);
        BrokerConfig broker = node.withDynamic(stored, Map.of());
        var controller = rules.balancer(image(stored));

        assertThat(broker.balancer().mode()).isEqualTo(BalancerMode.ADVISE);
        assertThat(broker.balancer().bytesPerSecond())
                .isEqualTo(BalancerSettings.DEFAULTS.bytesPerSecond());
        assertThat(controller.settings().mode()).isEqualTo(BalancerMode.ADVISE);
        assertThat(controller.problems()).singleElement().asString().contains(name, value, rule);
        assertThat(broker.dynamicWarnings()).isEqualTo(controller.problems());
        assertThat(set("", stored, MODE, "off")).isInstanceOf(ChangeOutcome.Accepted.class);
    }

    @Test
    void cannotBeSetForOneBroker() {
        String id = Integer.toString(node.nodeId());
        assertThat(set(id, Map.of(), MODE, "off"))
                .isInstanceOfSatisfying(
                        ChangeOutcome.Rejected.class,
                        rejected -> assertThat(rejected.message()).contains("--entity-default"));

        BrokerConfig stored = node.withDynamic(Map.of(), Map.of(MODE, "off"));
        assertThat(stored.balancer().mode()).isEqualTo(BalancerMode.BALANCE);
        assertThat(stored.problems()).singleElement().asString().contains("whole cluster");
    }

    private ChangeOutcome set(
            String broker, Map<String, String> existing, String name, String value) {
        var change = new ConfigChange(name, ConfigChange.Operation.SET, value);
        return new ConfigChanges(node).incremental(Scope.BROKER, broker, existing, List.of(change));
    }

    private static BrokerConfig withFile(Map<String, String> settings) {
        var properties = new HashMap<>(StartTest.minimal());
        properties.putAll(settings);
        return BrokerConfig.of(properties);
    }

    private static ConfigsImage image(Map<String, String> stored) {
        return new ConfigsImage(
                TreePMap.singleton(ConfigResource.ALL_BROKERS, TreePMap.from(stored)));
    }
}
