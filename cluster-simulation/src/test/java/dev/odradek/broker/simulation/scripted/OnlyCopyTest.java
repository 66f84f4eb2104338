package dev.odradek.broker.simulation.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.log.checkpoint.PartitionMetadata;
import dev.odradek.sim.SimMachine;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Damages the only complete replica of a partition, with whole nodes in virtual time.
class OnlyCopyTest {
    private static final int LEADER = 2;
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "min.insync.replicas",
                    "1",
                    "log.initial.task.delay.ms",
                    "0",
                    "odradek.scrub.interval.ms",
                    "1000",
                    "odradek.scrub.bytes.per.second",
                    "1000000");

    @AutoClose
    private final CapturedLog errors =
            new CapturedLog("dev.odradek.broker.repair.DamagedLog", Level.SEVERE);

    @Test
    void keepsItsRecordsWithoutPartitionMetadata() throws IOException {
        var world = new RestartWorld(1, true, SETTINGS, List.of(LEADER));
        assertThat(world.write(10)).isEqualTo(10);
        SimMachine machine = world.node(LEADER).machine;

        machine.kill();
        machine.disk().mount().delete(RestartWorld.DIRECTORY.resolve(PartitionMetadata.FILE_NAME));

        world.recoverAndCheck();
    }

    @Test
    void namesTheCommandAlthoughANewReplicaWaitsAtTheDamage() throws IOException {
        var world = new RestartWorld(1, true, SETTINGS, List.of(LEADER));
        world.write(10);
        world.cut(LEADER, 3);
        world.administer(admin -> admin.reassign(RestartWorld.TOPIC, 0, List.of(LEADER, 3)));
        world.node(LEADER).machine.disk().flipBit(RestartWorld.SEGMENT, 8 * 70);

        world.reconnect();
        world.tasks.runForMs(120_000);

        assertThat(errors.lines())
                .anySatisfy(
                        line -> assertThat(line).contains("broker 3", "odradek.repair.give.up"));
    }
}
