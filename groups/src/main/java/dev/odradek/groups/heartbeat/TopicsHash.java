package dev.odradek.groups.heartbeat;

import com.dynatrace.hash4j.hashing.HashStream64;
import com.dynatrace.hash4j.hashing.Hashing;
import dev.odradek.wire.codec.Uuid;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongBiFunction;

/// A hash of the topic metadata that an assignment may depend on: topic IDs, partitions and racks.
/// It is stored in the group's records, so it must match Kafka's.
///
/// Source: Kafka 4.3.1 Utils.computeGroupHash; KIP-1101.
public final class TopicsHash {
    private static final byte FORMAT = 0;
    private static final long EMPTY_HASH = 0;

    private TopicsHash() {}

    /// @param names topic names; topics that do not exist are ignored
    public static long of(Set<String> names, TopicsView topics) {
        return of(names, topics, (name, id) -> ofTopic(name, id, topics));
    }

    /// @param ofTopic returns the value of [#ofTopic] for a topic name and ID
    static long of(Set<String> names, TopicsView topics, ToLongBiFunction<String, Uuid> ofTopic) {
        HashStream64 hash = Hashing.xxh3_64().hashStream();
        boolean isEmpty = true;
        for (String name : new TreeSet<>(names)) {
            Uuid id = topics.idOf(name);
            if (!id.isZero()) {
                hash.putLong(ofTopic.applyAsLong(name, id));
                isEmpty = false;
            }
        }
        return isEmpty ? EMPTY_HASH : hash.getAsLong();
    }

    /// Returns the hash of one topic. The cost is linear in the number of partitions.
    static long ofTopic(String name, Uuid id, TopicsView topics) {
        int partitionCount = topics.partitionCount(id);
        HashStream64 hash =
                Hashing.xxh3_64()
                        .hashStream()
                        .putByte(FORMAT)
                        .putLong(id.mostSignificantBits())
                        .putLong(id.leastSignificantBits())
                        .putString(name)
                        .putInt(partitionCount);
        for (int partition = 0; partition < partitionCount; partition++) {
            hash.putInt(partition);
            for (String rack : topics.racks(id, partition).stream().sorted().toList()) {
                hash.putInt(rack.length()).putString(rack);
            }
        }
        return hash.getAsLong();
    }
}
