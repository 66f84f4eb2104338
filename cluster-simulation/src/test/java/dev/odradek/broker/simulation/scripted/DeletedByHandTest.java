package dev.odradek.broker.simulation.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.recover.SegmentInventory;
import dev.odradek.log.segment.SegmentFiles;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// An operator frees the disks of both replicas by deleting their oldest segments.
class DeletedByHandTest {
    private static final int LEADER = 2;
    private static final int FOLLOWER = 3;
    private static final List<Integer> REPLICAS = List.of(LEADER, FOLLOWER);
    private static final int SEGMENT_RECORDS = 10;

    private final RestartWorld world =
            new RestartWorld(1, true, Map.of("min.insync.replicas", "1"), REPLICAS);

    /// Without an inventory, the follower's log starts after the deleted segments, as in Kafka.
    @ParameterizedTest
    @CsvSource({"true,0", "true,10", "true,20", "true,30", "false,10", "false,20", "false,30"})
    void leaderStartsAtTheFirstRecordThatAnyReplicaHas(boolean hasInventory, long followerStart)
            throws IOException {
        for (int i = 0; i < 4; i++) {
            for (int id : REPLICAS) {
                world.node(id).machine.process().queue("roll", 1).execute(() -> log(id).roll());
            }
            world.tasks.runForMs(1_000);
            world.write(SEGMENT_RECORDS);
        }
        Disk followerDisk = killAndDeleteBelow(FOLLOWER, followerStart);
        if (!hasInventory) {
            followerDisk.delete(SegmentInventory.file(RestartWorld.DIRECTORY));
        }
        world.await("the follower is fenced", () -> world.partition().isr().size() == 1);
        world.write(1);
        killAndDeleteBelow(LEADER, 20);

        REPLICAS.forEach(world::start);
        world.tasks.runForMs(120_000);

        assertThat(world.partition().leader()).isEqualTo(LEADER);
        assertThat(world.partition().isr()).containsAll(REPLICAS);
        assertThat(log(LEADER).logStartOffset()).isEqualTo(Math.min(20, followerStart));
        assertThat(REPLICAS).allMatch(id -> log(id).repair().unavailable().isEmpty());
    }

    private Disk killAndDeleteBelow(int id, long offset) throws IOException {
        world.node(id).machine.kill();
        Disk disk = world.node(id).machine.disk().mount();
        for (long baseOffset = 0; baseOffset < offset; baseOffset += SEGMENT_RECORDS) {
            for (SegmentFiles.Kind kind : SegmentFiles.Kind.values()) {
                disk.delete(SegmentFiles.path(RestartWorld.DIRECTORY, baseOffset, kind));
            }
        }
        return disk;
    }

    private PartitionLog log(int id) {
        return world.node(id).partitions().iterator().next().log();
    }
}
