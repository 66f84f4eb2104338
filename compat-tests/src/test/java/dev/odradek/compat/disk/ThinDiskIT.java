package dev.odradek.compat.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.disk.ThinDisk.FileSystem;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.traffic.Topics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A disk accepts records into memory and rejects them later, and another process may receive the
/// write error first. Records that the node counts as flushed must still exist once the page cache
/// is discarded, and the node must log which directory failed.
///
/// Runs only with `-Dodradek.crash.thin=true`, because the disk may also reject the file system's
/// own metadata, and then no broker can read it.
@EnabledIfSystemProperty(named = "odradek.crash.thin", matches = "true")
@Tag("alone")
class ThinDiskIT {
    private static final long SEED = Long.getLong("seed", 1);
    private static final String TOPIC = "thin";
    // Enough partitions for their logs to be flushed together.
    private static final int PARTITIONS = 24;
    private static final int VALUE_BYTES = 60_000;
    private static final int ROUNDS_MAX = 300;

    private final Random random = new Random(SEED);

    @ParameterizedTest
    @CsvSource({
        "EXT4, false",
        "EXT4, true",
        "XFS, false",
        "XFS, true",
        "OVERLAY, false",
        "OVERLAY, true"
    })
    void flushedRecordsAreOnDevice(FileSystem fileSystem, boolean neighborSyncs)
            throws IOException {
        System.out.println(fileSystem + " with -Dseed=" + SEED);
        Path metadata = Home.work().resolve("thin-disk-metadata");
        Folders.deleteTree(metadata);
        try (var disk = ThinDisk.create("thin-disk", fileSystem);
                Node node = node(disk, metadata)) {
            new Topics(node.bootstrap()).create(TOPIC, PARTITIONS, Map.of());

            long acknowledged = produceUntilItFails(node, disk, neighborSyncs);

            Path data = node.dataDirectory();
            assertThat(node.process().output())
                    .contains(data + " failed and accepts no more writes");
            Map<Integer, Long> flushed = recoveryPoints(data);
            node.kill();
            disk.repair();
            node.start(Node.Kind.underTest());
            var topics = new Topics(node.bootstrap());
            long sum = 0;
            for (var each : flushed.entrySet()) {
                assertThat(topics.end(TOPIC, each.getKey()))
                        .as("end of partition %d", each.getKey())
                        .isGreaterThanOrEqualTo(each.getValue());
                sum += each.getValue();
            }
            System.out.printf(
                    "%s, neighbor syncs %s: %d acknowledged, %d of them flushed, none lost%n",
                    fileSystem, neighborSyncs, acknowledged, sum);
            assertThat(sum).as("records that were flushed").isPositive();
            node.stop();
        }
    }

    private static Node node(ThinDisk disk, Path metadata) {
        Map<String, String> settings =
                Map.of(
                        "log.dirs",
                        disk.path().resolve("data").toString(),
                        "metadata.log.dir",
                        metadata.toString(),
                        "log.initial.task.delay.ms",
                        "100",
                        "log.flush.offset.checkpoint.interval.ms",
                        "100");
        return Node.create("thin-disk-node", settings)
                .format(Node.Kind.underTest())
                .start(Node.Kind.underTest());
    }

    /// Produces until the node exits because its last log directory has failed.
    ///
    /// @return the number of acknowledged records
    private long produceUntilItFails(Node node, ThinDisk disk, boolean neighborSyncs) {
        long acknowledged = 0;
        var clients =
                Clients.of(node.bootstrap())
                        .with("acks", "all")
                        .with("linger.ms", 0)
                        .with("request.timeout.ms", 2_000)
                        .with("delivery.timeout.ms", 2_000);
        try (var producer = clients.producer()) {
            for (int round = 0; node.process().isAlive(); round++) {
                assertThat(round).as("rounds without a disk failure").isLessThan(ROUNDS_MAX);
                var results = new ArrayList<Future<?>>();
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    byte[] value = new byte[VALUE_BYTES];
                    random.nextBytes(value);
                    results.add(producer.send(new ProducerRecord<>(TOPIC, partition, null, value)));
                }
                for (var result : results) {
                    acknowledged += isAcknowledged(result) ? 1 : 0;
                }
                if (neighborSyncs) {
                    disk.syncFromOtherProcess();
                }
            }
        }
        return acknowledged;
    }

    private static boolean isAcknowledged(Future<?> result) {
        try {
            result.get();
            return true;
        } catch (ExecutionException e) {
            return false;
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /// Returns the checkpointed recovery points, below which the next startup assumes that records
    /// are on the device.
    private static Map<Integer, Long> recoveryPoints(Path data) throws IOException {
        var points = new TreeMap<Integer, Long>();
        for (String line : Files.readAllLines(data.resolve("recovery-point-offset-checkpoint"))) {
            String[] parts = line.split(" ");
            if (parts[0].equals(TOPIC)) {
                points.put(Integer.valueOf(parts[1]), Long.valueOf(parts[2]));
            }
        }
        return points;
    }
}
