package dev.odradek.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.admin.ChangeOutcome;
import dev.odradek.broker.config.admin.ConfigChanges;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.table.OwnBalancerSettings;
import dev.odradek.controller.config.ConfigChange;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A list in place of a pattern would silently select no topic.
class TopicPatternsTest {
    private static final String EXCLUDE = OwnBalancerSettings.EXCLUDE.name();
    private static final String LIST = "orders,payments";
    private static final String ADVICE = "separate topics with |";

    private final BrokerConfig node = BrokerConfig.of(StartTest.minimal());

    @ParameterizedTest
    @ValueSource(strings = {"odradek.balancer.exclude", "odradek.registry.validate.values"})
    void updateCannotSetAList(String name) {
        assertThat(set(Map.of(), name, LIST))
                .isInstanceOfSatisfying(
                        ChangeOutcome.Rejected.class,
                        rejected -> assertThat(rejected.message()).contains(name, LIST, ADVICE));
        assertThat(set(Map.of(), name, "orders-.{1,3}|payments"))
                .isInstanceOf(ChangeOutcome.Accepted.class);
    }

    @Test
    void storedListStaysInEffectAndBlocksNoUpdate() {
        var stored = Map.of(EXCLUDE, LIST + "|events");

        assertThat(node.withDynamic(stored, Map.of()).get(OwnBalancerSettings.EXCLUDE))
                .isEqualTo(LIST + "|events");
        assertThat(set(stored, "odradek.balancer.mode", "off"))
                .isInstanceOf(ChangeOutcome.Accepted.class);
    }

    @Test
    void listInTheFileIsAWarning() {
        Map<String, String> properties = StartTest.minimal();
        properties.put(EXCLUDE, LIST);

        assertThat(BrokerConfig.of(properties).startupWarnings())
                .singleElement()
                .asString()
                .contains(EXCLUDE, ADVICE);
    }

    private ChangeOutcome set(Map<String, String> existing, String name, String value) {
        var change = new ConfigChange(name, ConfigChange.Operation.SET, value);
        return new ConfigChanges(node).incremental(Scope.BROKER, "", existing, List.of(change));
    }
}
