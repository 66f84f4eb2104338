package dev.odradek.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.groups.assignor.Assignor;
import dev.odradek.groups.assignor.RangeAssignor;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.logging.Level;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ConfiguredAssignorsTest {
    /// Stands for a custom class whose `name()` returns `range`.
    private final Assignor custom = new RangeAssignor();

    @AutoClose
    private final CapturedLog log =
            new CapturedLog(GroupCoordinator.class.getName(), Level.WARNING);

    private List<Assignor> assignors(String names) {
        var properties = new HashMap<>(QuickStart.properties(Path.of("data"), List.of()));
        properties.put("group.consumer.assignors", names);
        return GroupCoordinator.assignors(BrokerConfig.of(properties), _ -> custom);
    }

    @Test
    void builtInAssignorsCauseNoWarning() {
        assertThat(assignors("uniform,org.apache.kafka.coordinator.group.assignor.RangeAssignor"))
                .extracting(Assignor::name)
                .containsExactly("uniform", "range");
        assertThat(log.lines()).isEmpty();
    }

    @Test
    void firstAssignorOfEachNameWins() {
        List<Assignor> assignors = assignors("com.example.Range,uniform,range");

        assertThat(assignors).extracting(Assignor::name).containsExactly("range", "uniform");
        assertThat(assignors.getFirst()).isSameAs(custom);
        assertThat(log.lines()).last().asString().startsWith("Ignoring range in");
    }

    @Test
    void customAssignorWithBuiltInNameIsUsedWithWarning() {
        assertThat(assignors("com.example.Range")).containsExactly(custom);
        assertThat(log.lines())
                .singleElement()
                .asString()
                .contains("com.example.Range", "Kafka 4.4 would refuse to start");
    }
}
