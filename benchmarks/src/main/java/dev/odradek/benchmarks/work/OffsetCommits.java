package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.LoadLoop;
import dev.odradek.benchmarks.load.OffsetCommitClient;
import dev.odradek.benchmarks.load.OpenLoop;
import dev.odradek.benchmarks.load.Tally;
import dev.odradek.benchmarks.load.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/// Commits offsets at a fixed rate, with one connection per group.
public record OffsetCommits(String name, int groups, double requestsPerSecond) implements Workload {

    @Override
    public void run(MeasuredBroker broker) throws MeasurementRejectedException {
        Topic topic = broker.create(name, 1);
        List<String> names = new ArrayList<>();
        for (int group = 0; group < groups; group++) {
            String id = name + "-" + group;
            names.add(id);
            // Use the admin client first, because it waits until a coordinator is available.
            MeasuredBroker.get(
                    broker.admin()
                            .alterConsumerGroupOffsets(
                                    id,
                                    Map.of(
                                            new TopicPartition(topic.name(), 0),
                                            new OffsetAndMetadata(0)))
                            .all());
        }
        var tally = new Tally();
        LoadMeter.Reading reading;
        try (var loop = LoadLoop.realtime()) {
            List<OffsetCommitClient> clients =
                    names.stream()
                            .map(group -> new OffsetCommitClient(loop, tally, topic, 0, group))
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
}
