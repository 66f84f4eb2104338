package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.HeartbeatClient;
import dev.odradek.benchmarks.load.LoadLoop;
import dev.odradek.benchmarks.load.OpenLoop;
import dev.odradek.benchmarks.load.Tally;
import dev.odradek.benchmarks.measure.LiveHeap;
import dev.odradek.benchmarks.result.FigureUnit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/// Members of consumer groups (KIP-848) join and send heartbeats at a fixed rate, and some leave.
///
/// @param members the number of members per group
/// @param partitions the number of partitions that each group reads, in topics of up to 1,000
/// @param leaving the number of members that leave together, several times; 0 for none
public record ConsumerGroups(
        String name, int groups, int members, int partitions, int leaving, double perSecond)
        implements Workload {
    private static final int CONNECTIONS = 50;
    private static final int TOPIC_PARTITIONS = 1000;
    private static final int DEPARTURES = 3;
    private static final Duration POLL = Duration.ofMillis(5);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final Duration BETWEEN_DEPARTURES = Duration.ofMillis(500);

    @Override
    public void run(MeasuredBroker broker) throws MeasurementRejectedException {
        scaled(broker.pace()).measure(broker);
    }

    /// Scales down the large counts, but keeps enough partitions for every member.
    private ConsumerGroups scaled(Pace pace) {
        return new ConsumerGroups(
                name,
                Math.toIntExact(pace.scaled(groups, Math.min(groups, CONNECTIONS))),
                Math.toIntExact(pace.scaled(members, Math.min(members, 4 * CONNECTIONS))),
                Math.toIntExact(pace.scaled(partitions, Math.min(partitions, TOPIC_PARTITIONS))),
                leaving,
                perSecond);
    }

    private void measure(MeasuredBroker broker) throws MeasurementRejectedException {
        List<String> topics = new ArrayList<>();
        for (int created = 0; created < partitions; created += TOPIC_PARTITIONS) {
            String topic = name + "-" + created;
            topics.add(topic);
            var _ = broker.create(topic, Math.min(TOPIC_PARTITIONS, partitions - created));
        }
        // Use the admin client first, because it waits until a coordinator is available.
        MeasuredBroker.get(
                broker.admin()
                        .alterConsumerGroupOffsets(
                                name,
                                Map.of(
                                        new TopicPartition(topics.getFirst(), 0),
                                        new OffsetAndMetadata(0)))
                        .all());
        long heapBefore = liveBytes(broker);
        double residentBefore = broker.process().residentMib();
        var tally = new Tally();
        LoadMeter.Reading reading;
        try (var loop = LoadLoop.realtime()) {
            List<HeartbeatClient> clients = connect(broker, loop, tally, topics);
            var meter = new LoadMeter(broker, loop, tally);
            join(broker, meter, tally, clients);
            assignAtOnce(broker);
            try (var schedule = new OpenLoop(clients, perSecond)) {
                reading = meter.measure(schedule);
                if (leaving > 0) {
                    measureDepartures(broker, tally, clients, "settle", "fixed-rate heartbeats");
                }
            }
            meter.finish();
            if (leaving > 0) {
                startHeartbeats(clients);
                measureDepartures(broker, tally, clients, "settle-busy", "back-to-back heartbeats");
                clients.forEach(client -> client.repeat(false));
                meter.finish();
            }
            broker.recordFigure(
                    name,
                    "heap",
                    "heap per member",
                    FigureUnit.BYTES,
                    (double) (liveBytes(broker) - heapBefore) / (groups * members));
        }
        broker.recordFigure(
                name,
                "rss",
                "resident set increase",
                FigureUnit.MIB,
                Math.max(0, broker.process().residentMib() - residentBefore));
        CommonFigures.perRequest(broker, name, reading);
        CommonFigures.latencies(broker, name, "heartbeat", reading.latencies());
        CommonFigures.lateness(broker, name, reading.lateness());
    }

    private static long liveBytes(MeasuredBroker broker) {
        return LiveHeap.bytes(broker.node().directory(), broker.process().pid());
    }

    private List<HeartbeatClient> connect(
            MeasuredBroker broker, LoadLoop loop, Tally tally, List<String> topics) {
        List<List<String>> byConnection = new ArrayList<>();
        for (int connection = 0; connection < CONNECTIONS; connection++) {
            byConnection.add(new ArrayList<>());
        }
        for (int member = 0; member < groups * members; member++) {
            byConnection.get(member % CONNECTIONS).add(name + "-" + member / members);
        }
        int port = broker.node().port();
        return byConnection.stream()
                .map(ids -> new HeartbeatClient(loop, port, tally, ids, topics))
                .toList();
    }

    /// Joins all members as fast as the broker allows, then keeps sending heartbeats to warm it up.
    private void join(
            MeasuredBroker broker, LoadMeter meter, Tally tally, List<HeartbeatClient> clients)
            throws MeasurementRejectedException {
        long start = System.nanoTime();
        startHeartbeats(clients);
        awaitSettled(tally, clients);
        broker.recordFigure(
                name,
                "join",
                "time until all members have their assignments",
                FigureUnit.SECONDS,
                (System.nanoTime() - start) / 1e9);
        MeasuredBroker.pause(broker.pace().warmUp());
        clients.forEach(client -> client.repeat(false));
        meter.finish();
    }

    /// Removes the default minimum of one second between assignments, which would hide the broker's
    /// speed.
    private void assignAtOnce(MeasuredBroker broker) {
        if (leaving > 0) {
            var group = new ConfigResource(ConfigResource.Type.GROUP, name + "-0");
            var interval = new ConfigEntry("consumer.assignment.interval.ms", "0");
            MeasuredBroker.get(
                    broker.admin()
                            .incrementalAlterConfigs(
                                    Map.of(
                                            group,
                                            List.of(
                                                    new AlterConfigOp(
                                                            interval, AlterConfigOp.OpType.SET))))
                            .all());
        }
    }

    private static void startHeartbeats(List<HeartbeatClient> clients) {
        for (HeartbeatClient client : clients) {
            client.repeat(true);
            client.send(System.nanoTime());
        }
    }

    private void measureDepartures(
            MeasuredBroker broker,
            Tally tally,
            List<HeartbeatClient> clients,
            String figure,
            String load)
            throws MeasurementRejectedException {
        for (int time = 0; time < DEPARTURES; time++) {
            MeasuredBroker.pause(BETWEEN_DEPARTURES);
            long start = System.nanoTime();
            clients.subList(0, leaving).forEach(client -> client.leave(start));
            awaitSettled(tally, clients);
            broker.recordFigure(
                    name,
                    figure,
                    "rebalance after %d members leave, %s".formatted(leaving, load),
                    FigureUnit.MILLIS,
                    (System.nanoTime() - start) / 1e6);
        }
    }

    /// Waits until every partition is assigned and the assignment is balanced.
    private void awaitSettled(Tally tally, List<HeartbeatClient> clients)
            throws MeasurementRejectedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            List<Integer> assignmentSizes =
                    clients.stream().flatMap(client -> client.partitions().stream()).toList();
            int owned = assignmentSizes.stream().mapToInt(Integer::intValue).sum();
            int least = assignmentSizes.stream().mapToInt(Integer::intValue).min().orElse(0);
            if (owned == groups * partitions && least >= owned / assignmentSizes.size()) {
                return;
            }
            if (tally.errors() instanceof String errors) {
                throw new MeasurementRejectedException(errors);
            }
            if (System.nanoTime() > deadline) {
                throw new MeasurementRejectedException(
                        ("rebalance timed out: %d of %d partitions are assigned, and the"
                                        + " smallest assignment has %d")
                                .formatted(owned, groups * partitions, least));
            }
            MeasuredBroker.pause(POLL);
        }
    }
}
