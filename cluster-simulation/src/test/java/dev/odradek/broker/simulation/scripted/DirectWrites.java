package dev.odradek.broker.simulation.scripted;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.client.ClientBatch;
import dev.odradek.broker.simulation.invariant.ReplicaContents;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.ReadBound;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Appends numbered records with `acks=all` directly to the partitions of brokers.
final class DirectWrites {
    record Written(TopicPartition partition, long value, long offset) {}

    private final List<Written> acknowledged = new ArrayList<>();
    private long nextValue;

    /// Offers records to every replica, so that each broker that acts as a leader accepts them.
    void send(List<ClusterNode> nodes, int count) {
        for (ClusterNode node : nodes) {
            for (Partition partition : node.partitions()) {
                TaskQueue producer = node.machine.process().queue("producer", count);
                for (int i = 0; i < count; i++) {
                    producer.execute(() -> append(partition, nextValue++));
                }
            }
        }
    }

    /// Returns the records in the order of their acknowledgment.
    List<Written> acknowledged() {
        return acknowledged;
    }

    private void append(Partition partition, long value) {
        ByteBuf batch =
                new ClientBatch(null, -1, (short) -1, -1, value, 1)
                        .records(SimClock.WALL_START_MS)
                        .buffer();
        if (partition.append(batch, AppendOrigin.CLIENT, true)
                instanceof AppendOutcome.Appended appended) {
            partition.whenCommitted(
                    appended.lastOffset() + 1,
                    error -> {
                        if (error == ErrorCode.NONE) {
                            acknowledged.add(
                                    new Written(
                                            partition.topicPartition(),
                                            value,
                                            appended.lastOffset()));
                        }
                    });
        }
    }

    /// Checks that a broker has each record at its offset.
    static void checkStored(ClusterNode node, List<Written> records, NamedInvariant invariant) {
        var stored = new HashSet<Written>();
        node.partitions().forEach(partition -> read(partition, stored));
        for (Written record : records) {
            ViolationException.check(
                    stored.contains(record), invariant, "broker %d lacks %s", node.id, record);
        }
    }

    private static void read(Partition partition, Set<Written> records) {
        PartitionLog log = partition.log();
        var cursor = new RecordCursor(1024);
        var scanner =
                new BatchScanner()
                        .over(ReplicaContents.read(log, ReadBound.LOG_END, log.logEndOffset()));
        while (scanner.next()) {
            cursor.open(scanner.batch());
            while (cursor.next()) {
                records.add(
                        new Written(
                                partition.topicPartition(),
                                cursor.buffer().getLong(cursor.valueAt()),
                                cursor.offset()));
            }
        }
    }
}
