package dev.odradek.benchmarks.load;

import dev.odradek.wire.codec.Uuid;
import java.util.List;

/// A topic that a workload writes or reads.
///
/// @param ports the loopback port of each partition's leader
public record Topic(String name, Uuid id, List<Integer> ports) {
    public Topic {
        ports = List.copyOf(ports);
    }

    public int partitions() {
        return ports.size();
    }

    /// Returns the port of the partition's leader.
    public int port(int partition) {
        return ports.get(partition);
    }

    /// Returns a view of the first `count` partitions of this topic.
    public Topic first(int count) {
        return new Topic(name, id, ports.subList(0, count));
    }
}
