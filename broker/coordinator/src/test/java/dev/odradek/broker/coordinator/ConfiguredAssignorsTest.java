package dev.odradek.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.groups.assignor.Assignor;
import dev.odradek.groups.assignor.RangeAssignor;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConfiguredAssignorsTest {
    @Test
    void firstAssignorOfEachNameWins() {
        var properties = new HashMap<>(QuickStart.properties(Path.of("data"), List.of()));
        properties.put("group.consumer.assignors", "com.example.Range,uniform,range");
        var custom = new RangeAssignor();

        List<Assignor> assignors =
                GroupCoordinator.assignors(BrokerConfig.of(properties), _ -> custom);

        assertThat(assignors).extracting(Assignor::name).containsExactly("range", "uniform");
        assertThat(assignors.getFirst()).isSameAs(custom);
    }
}
