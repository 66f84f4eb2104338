package dev.odradek.broker.load;

import dev.odradek.balance.ReplicaLoad;
import dev.odradek.balance.report.ReplicaReport;
import dev.odradek.balance.report.ReplicaRole;
import dev.odradek.balance.report.ReplicaTable;
import dev.odradek.wire.codec.Uuid;
import java.util.HashMap;
import java.util.Map;

/// Estimates the reads of partitions that Apache Kafka leads, which no Kafka API reveals. Each byte
/// is assumed to be read as often as in the same topic on this broker; failing that, as often as in
/// all its topics; failing that, once.
final class ReadEstimate {
    /// Keeps a consumer that rereads an almost idle partition from distorting the estimate.
    private static final double READS_PER_BYTE_MAX = 20;

    private static final class Totals {
        double in;
        double out;

        void add(ReplicaLoad load) {
            in += (double) load.bytesInPerSecond();
            out += (double) load.bytesOutPerSecond();
        }
    }

    private final Map<Uuid, Totals> byTopic = new HashMap<>();
    private final Totals all = new Totals();

    /// @param own the replicas of this broker
    ReadEstimate(ReplicaTable own) {
        for (int row = 0; row < own.size(); row++) {
            ReplicaReport replica = own.get(row);
            boolean leads =
                    replica.role() == ReplicaRole.LEADER
                            || replica.role() == ReplicaRole.NEW_LEADER;
            if (leads && replica.load().bytesInPerSecond() > 0) {
                byTopic.computeIfAbsent(replica.partition().topicId(), _ -> new Totals())
                        .add(replica.load());
                all.add(replica.load());
            }
        }
    }

    long readBytes(Uuid topicId, long appendedBytes) {
        Totals totals = byTopic.getOrDefault(topicId, all);
        double readsPerByte =
                totals.in == 0 ? 1 : Math.min(totals.out / totals.in, READS_PER_BYTE_MAX);
        return Math.round(readsPerByte * (double) appendedBytes);
    }
}
