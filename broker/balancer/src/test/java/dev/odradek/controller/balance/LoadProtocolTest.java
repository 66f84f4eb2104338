package dev.odradek.controller.balance;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.balance.BrokerLoad;
import dev.odradek.balance.DirectoryLoad;
import dev.odradek.balance.InventedCluster;
import dev.odradek.balance.ReplicaLoad;
import dev.odradek.balance.report.LoadField;
import dev.odradek.balance.report.LoadReport;
import dev.odradek.balance.report.LoadSample;
import dev.odradek.balance.report.ReplicaReport;
import dev.odradek.balance.report.ReplicaRole;
import dev.odradek.balance.report.ReplicaTable;
import dev.odradek.balance.report.ReportSender;
import dev.odradek.metadata.BalancerMode;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.sim.Seeds;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Connects [ReportSender]s to a [LoadTable] through a network that loses, repeats and reorders
/// heartbeats, while replicas change, pollers are fenced and controllers are replaced.
///
/// Whenever the table completes a sample, it must equal that sample. Once the faults end, it must
/// equal the latest ones.
class LoadProtocolTest {
    private static final List<Integer> REPORTING = List.of(1, 2);
    private static final int KAFKA = 3;
    private static final Uuid DIRECTORY = new Uuid(1, 1);

    @Test
    void convergesAfterFaults() {
        Seeds.forEach(100, seed -> new World(seed, 30).run());
    }

    @Test
    void convergesWithSamplesThatNeedSeveralReports() {
        Seeds.forEach(2, seed -> new World(seed, 4_000).run());
    }

    /// The broker's side, which follows the rules of `BrokerLifecycle` and `LoadPart`.
    private static final class Reporter {
        final AtomicLong numbers = new AtomicLong();
        @Nullable ReportSender sender;
        long heartbeats;
        long latestAcknowledged;

        void onResponse(long heartbeat, byte @Nullable [] field) {
            if (heartbeat < latestAcknowledged) {
                return;
            }
            latestAcknowledged = heartbeat;
            if (field == null) {
                sender = null;
            } else {
                sender = sender == null ? new ReportSender(numbers::incrementAndGet) : sender;
                sender.onResponse(LoadField.readResponse(field));
            }
        }
    }

    private static final class World {
        final SplittableRandom random;
        final InventedCluster cluster = new InventedCluster().addBrokers(3);
        final List<PartitionId> partitions = new ArrayList<>();
        final LoadTable table = new LoadTable();
        final Map<Integer, Reporter> reporters = new TreeMap<>();
        final Map<Integer, NavigableMap<Long, ReplicaTable>> samples = new TreeMap<>();
        final List<Runnable> network = new ArrayList<>();
        ClusterImage image;
        long sampleNumber;
        long nowMs;

        World(long seed, int topics) {
            random = new SplittableRandom(seed);
            for (int i = 0; i < topics; i++) {
                partitions.add(cluster.addPartition("topic-" + i, 1, 2, 3).id);
            }
            image = cluster.image();
            REPORTING.forEach(id -> reporters.put(id, new Reporter()));
            cluster.brokers
                    .keySet()
                    .forEach(id -> samples.put(id, new TreeMap<>(Map.of(0L, ReplicaTable.EMPTY))));
            table.setMode(BalancerMode.ADVISE);
        }

        void run() {
            for (int step = 0; step < 600; step++) {
                step();
            }
            table.setMode(BalancerMode.ADVISE);
            REPORTING.forEach(cluster::unfence);
            image = cluster.image();
            exchangeWithoutFaults();
            samples.keySet().forEach(this::measure);
            exchangeWithoutFaults();
            assertThat(table.snapshot(image)).containsOnlyKeys(samples.keySet());
            table.snapshot(image)
                    .forEach((id, load) -> {
                        var latest = requireNonNull(samples.get(id)).lastEntry();
                        assertThat(load.replicas()).isEqualTo(latest.getValue().asMap());
                        assertThat(load.isPolled()).isEqualTo(id == KAFKA);
                    });
        }

        void step() {
            int broker = 1 + random.nextInt(3);
            int choice = random.nextInt(200);
            if (choice < 2) {
                // A new controller, or the balancer is turned off.
                table.setMode(BalancerMode.OFF);
                table.setMode(random.nextInt(4) > 0 ? BalancerMode.ADVISE : BalancerMode.OFF);
            } else if (choice < 8) {
                table.setMode(BalancerMode.ADVISE);
            } else if (choice < 11 && broker != KAFKA) {
                REPORTING.forEach(cluster::unfence);
                cluster.broker(broker).fencedSinceMs = 0L;
                image = cluster.image();
            } else if (choice < 30) {
                measure(broker);
            } else if (choice < 85) {
                heartbeat(broker);
            } else if (!network.isEmpty()) {
                int index = random.nextInt(network.size());
                Runnable message = choice < 100 ? network.get(index) : network.remove(index);
                if (choice < 185) {
                    message.run();
                }
            }
        }

        void exchangeWithoutFaults() {
            for (int round = 0; round < 20; round++) {
                samples.keySet().forEach(this::heartbeat);
                while (!network.isEmpty()) {
                    network.removeFirst().run();
                }
            }
        }

        /// Sizes are powers of two, so that every change exceeds the tolerance.
        void measure(int broker) {
            var changes = new ArrayList<ReplicaReport>();
            double share = random.nextDouble();
            for (PartitionId partition : partitions) {
                if (random.nextDouble() < share) {
                    var load = new ReplicaLoad(1L << random.nextInt(60), 0, 0);
                    changes.add(
                            random.nextInt(5) == 0
                                    ? ReplicaReport.removed(partition)
                                    : new ReplicaReport(partition, ReplicaRole.FOLLOWER, load));
                }
            }
            var history = requireNonNull(samples.get(broker));
            ReplicaTable replicas = history.lastEntry().getValue().with(changes);
            history.put(++sampleNumber, replicas);
            // Every report repeats the directories, so they can identify its sample.
            var directories =
                    new TreeMap<>(Map.of(DIRECTORY, new DirectoryLoad("/d", 0, sampleNumber, 0)));
            for (Reporter reporter : reporters.values()) {
                if (reporter.sender != null) {
                    reporter.sender.onSample(broker, new LoadSample(directories, replicas));
                }
            }
        }

        void heartbeat(int broker) {
            Reporter reporter = reporters.get(broker);
            long number = reporter == null ? 0 : ++reporter.heartbeats;
            byte[] field =
                    reporter == null || reporter.sender == null
                            ? null
                            : reporter.sender.requestField();
            assertThat(field == null ? 0 : field.length).isLessThanOrEqualTo(LoadField.BYTES_MAX);
            network.add(() -> {
                var request = new BrokerHeartbeatRequest().brokerId(broker).brokerEpoch(1);
                byte[] response = table.onHeartbeat(image, request, field, ++nowMs);
                if (field != null) {
                    LoadField.readRequest(field).forEach(this::checkCompletedSample);
                }
                if (reporter != null) {
                    network.add(() -> reporter.onResponse(number, response));
                }
            });
        }

        void checkCompletedSample(LoadReport report) {
            BrokerLoad load = table.snapshot(image).get(report.brokerId());
            // The time shows whether the table has applied the report.
            if (load != null && load.reportedMs() == nowMs && report.endsSample()) {
                long number = requireNonNull(report.directories().get(DIRECTORY)).usedBytes();
                var history = requireNonNull(samples.get(report.brokerId()));
                ReplicaTable sampled = requireNonNull(history.get(number));
                assertThat(load.isComplete()).isTrue();
                assertThat(load.replicas()).isEqualTo(sampled.asMap());
            }
        }
    }
}
