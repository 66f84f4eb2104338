package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.LoadLoop;
import dev.odradek.benchmarks.load.OffsetCommitClient;
import dev.odradek.benchmarks.load.OpenLoop;
import dev.odradek.benchmarks.load.Tally;
import dev.odradek.benchmarks.load.Topic;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/// Commits offsets at a fixed rate, with one connection per group.
public record OffsetCommits(String name, int groups, double requestsPerSecond) implements Workload {

    @Override
    public void run(MeasuredBroker broker) throws MeasurementRejectedException {
        Topic topic = broker.create(name, 1);
        Map<String, ConsumerGroupDescription> created = createGroups(broker, topic);
        var tally = new Tally();
        LoadMeter.Reading reading;
        try (var loop = LoadLoop.realtime()) {
            List<OffsetCommitClient> clients =
                    created.values().stream()
                            .map(group ->
                                    new OffsetCommitClient(
                                            loop,
                                            tally,
                                            group.coordinator().port(),
                                            topic,
                                            group.groupId()))
                            .toList();
            var meter = new LoadMeter(broker, loop, tally);
            meter.warmUpJit(clients);
            try (var schedule = new OpenLoop(clients, requestsPerSecond)) {
                reading = meter.measure(schedule);
            }
            meter.finish();
        }
        CommonFigures.perRequest(broker, name, reading);
        CommonFigures.latencies(broker, name, "commit", reading.latencies());
        CommonFigures.lateness(broker, name, reading.lateness());
        broker.delete(topic);
    }

    /// Uses the admin client, because it waits until the coordinators are available.
    private Map<String, ConsumerGroupDescription> createGroups(MeasuredBroker broker, Topic topic) {
        List<String> names = IntStream.range(0, groups).mapToObj(i -> name + "-" + i).toList();
        var offsets = Map.of(new TopicPartition(topic.name(), 0), new OffsetAndMetadata(0));
        for (String group : names) {
            MeasuredBroker.get(broker.admin().alterConsumerGroupOffsets(group, offsets).all());
        }
        return MeasuredBroker.get(broker.admin().describeConsumerGroups(names).all());
    }
}
