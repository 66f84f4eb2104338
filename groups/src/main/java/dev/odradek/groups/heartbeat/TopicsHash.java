package dev.odradek.groups.heartbeat;

import com.dynatrace.hash4j.hashing.HashStream64;
import com.dynatrace.hash4j.hashing.Hashing;
import dev.odradek.wire.codec.Uuid;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongBiFunction;

/// Tells whether something about topics changed that an assignment may depend on: their ids,
/// partitions and racks. The hash is in the group's records, so it is Kafka's.
///
/// Source: Kafka 4.3.1 Utils.computeGroupHash; KIP-1101.
public final class TopicsHash {
    private static final byte FORMAT = 0;
    private static final long OF_NOTHING = 0;

    private TopicsHash() {}

    /// @param names of topics; those that do not exist do not count
    public static long of(Set<String> names, TopicsView topics) {
        return of(names, topics, (name, id) -> ofTopic(name, id, topics));
    }

    /// @param ofTopic gives [#ofTopic] by a topic's name and id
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
        return isEmpty ? OF_NOTHING : hash.getAsLong();
    }

    /// The hash of one topic, which costs something for each of its partitions.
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
