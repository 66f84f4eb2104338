package dev.odradek.broker.simulation.workload.legacy;

import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.cluster.Scenario;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Topics;
import dev.odradek.broker.simulation.cluster.Trait;
import dev.odradek.broker.simulation.cluster.Workload;
import java.util.ArrayList;
import java.util.List;

/// An old producer, and an old consumer for each partition, on the shared topics.
public final class LegacyWorkload implements Workload {
    private final SimCluster cluster;
    private final Topics topics;
    private final ClusterClient client;
    private final LegacyProducer producer;
    private final List<LegacyConsumer> consumers = new ArrayList<>();

    public LegacyWorkload(SimCluster cluster, Topics topics, Scenario scenario) {
        this.cluster = cluster;
        this.topics = topics;
        this.client = cluster.newClient();
        // The checks of tiered storage need timestamps, which magic 0 lacks.
        this.producer = new LegacyProducer(cluster, topics, scenario.has(Trait.TIERING) ? 1 : 0);
    }

    @Override
    public void begin() {
        producer.writeLater();
        topics.onPartition(partition -> {
            consumers.add(new LegacyConsumer(cluster, client, partition, topics.history));
            consumers.getLast().reconnect();
        });
    }

    @Override
    public void end() {
        producer.end();
    }

    @Override
    public long progressMs() {
        return consumers.stream().mapToLong(LegacyConsumer::progressMs).max().orElse(0);
    }

    @Override
    public void checkRecovered() {
        producer.checkIdle();
        consumers.forEach(LegacyConsumer::checkAtEnd);
    }

    @Override
    public void check() {
        consumers.forEach(LegacyConsumer::checkRecords);
    }
}
