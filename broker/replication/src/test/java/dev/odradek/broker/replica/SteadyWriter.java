package dev.odradek.broker.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Appends small records to one partition of a [ReplicaCluster], and times their commits.
final class SteadyWriter {
    private SteadyWriter() {}

    /// Returns the sorted latencies in milliseconds. A record that is not committed when the time
    /// is up counts with its age.
    static List<Long> write(ReplicaCluster cluster, int partition, int gapMs, long durationMs) {
        int leader = cluster.registration(partition).leader();
        var appendedMs = new TreeMap<Long, Long>();
        var latencies = new ArrayList<Long>();
        for (long ms = 0; ms < durationMs; ms++) {
            if (ms % gapMs == 0) {
                appendedMs.put(cluster.logEndOffset(leader, partition), ms);
                cluster.append(leader, partition, "steady");
            }
            cluster.tasks.runForMs(1);
            var ended =
                    ms + 1 < durationMs
                            ? appendedMs.headMap(cluster.highWatermark(leader, partition))
                            : appendedMs;
            for (long sinceMs : ended.values()) {
                latencies.add(ms + 1 - sinceMs);
            }
            ended.clear();
        }
        latencies.sort(null);
        return latencies;
    }
}
