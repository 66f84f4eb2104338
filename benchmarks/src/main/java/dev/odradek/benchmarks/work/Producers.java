package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.LoadLoop;
import dev.odradek.benchmarks.load.ProduceClient;
import dev.odradek.benchmarks.load.ProduceClient.Batch;
import dev.odradek.benchmarks.load.RecordShape;
import dev.odradek.benchmarks.load.Tally;
import dev.odradek.benchmarks.load.Topic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// The connections of a produce workload.
///
/// @param connections the number of connections; partitions are assigned round-robin, and are
///   shared if there are fewer partitions than connections
/// @param acks the producer's `acks` value
public record Producers(RecordShape shape, int connections, short acks) {
    public static final short ALL = -1;

    /// Opens the connections.
    List<ProduceClient> connect(LoadLoop loop, Tally tally, Topic topic) {
        Map<Integer, Batch> batches = new HashMap<>();
        List<ProduceClient> clients = new ArrayList<>();
        for (int connection = 0; connection < connections; connection++) {
            List<Batch> own = new ArrayList<>();
            int first = connection % topic.partitions();
            for (int partition = first; partition < topic.partitions(); partition += connections) {
                own.add(
                        batches.computeIfAbsent(
                                partition, each -> Batch.of(topic, each, acks, shape, each)));
            }
            clients.add(new ProduceClient(loop, tally, own));
        }
        return clients;
    }

    /// Opens the connections, each to one of the given partitions.
    List<ProduceClient> connect(LoadLoop loop, Tally tally, Topic topic, List<Integer> partitions) {
        return IntStream.range(0, connections)
                .mapToObj(connection -> partitions.get(connection % partitions.size()))
                .map(partition -> Batch.of(topic, partition, acks, shape, partition))
                .map(batch -> new ProduceClient(loop, tally, List.of(batch)))
                .toList();
    }

    /// Returns the size of the record batch in each request.
    int batchBytes(Topic topic) {
        return Batch.of(topic, 0, acks, shape, 0).batchBytes();
    }
}
