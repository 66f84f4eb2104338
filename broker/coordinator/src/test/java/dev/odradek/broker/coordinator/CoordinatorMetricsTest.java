package dev.odradek.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.measure.MeasuredPool;
import dev.odradek.base.measure.Metrics;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.broker.fixture.MetricReader;
import dev.odradek.groups.directory.GroupEvent;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class CoordinatorMetricsTest {
    private static final String BEAN = "kafka.server:type=group-coordinator-metrics";

    @Test
    void countsEachTopologyDescriptionEventUnderItsOwnName() {
        var clock = new SimClock();
        var tasks = new SimTasks(clock, new Random(1));
        var config = BrokerConfig.of(QuickStart.properties(Path.of("data"), List.of()));
        var meters = new GroupMeters(clock);
        var metrics = new Metrics();
        CoordinatorMetrics.addGroups(
                metrics,
                TestGroups.open(config, clock, tasks, 1),
                meters,
                new MeasuredPool(tasks.pool("background", 1), 1, clock),
                clock);

        meters.accept(GroupEvent.DESCRIPTION_SET_SUCCESS, 1);
        meters.accept(GroupEvent.DESCRIPTION_SET_ERROR, 2);
        meters.accept(GroupEvent.DESCRIPTION_GET_SUCCESS, 3);
        meters.accept(GroupEvent.DESCRIPTION_GET_ERROR, 4);
        meters.accept(GroupEvent.DESCRIPTION_DELETE_SUCCESS, 5);
        meters.accept(GroupEvent.DESCRIPTION_DELETE_ERROR, 6);
        meters.accept(GroupEvent.DESCRIPTION_CLEANUP_CYCLE, 7);
        meters.accept(GroupEvent.DESCRIPTION_CLEANUP_ELIGIBLE, 8);

        var reader = new MetricReader(metrics);
        List<String> names =
                List.of(
                        "set-success",
                        "set-error",
                        "get-success",
                        "get-error",
                        "delete-success",
                        "delete-error",
                        "cleanup-cycle",
                        "cleanup-eligible");
        for (int i = 0; i < names.size(); i++) {
            String name = "streams-group-topology-description-" + names.get(i);
            assertThat(reader.read(BEAN, name + "-count")).as(name).isEqualTo(i + 1.0);
            assertThat(reader.read(BEAN, name + "-rate")).as(name).isInstanceOf(Double.class);
        }
    }
}
