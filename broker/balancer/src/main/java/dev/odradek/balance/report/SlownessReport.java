package dev.odradek.balance.report;

import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.codec.Uuid;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The latencies and stalls that a broker observes, as repeated in each of its heartbeats.
///
/// @param fetchMs the recent latency of a fetch that does not wait, by the ID of the broker that
///   served it
/// @param flush the log directory with the slowest flushes, or null if none has been measured
/// @param isMetadataStalled whether the broker cannot apply metadata, because the directory of its
///   metadata log is stalled
/// @param stalled the stalled log directories
/// @param stalledLeaders partitions that the broker leads in those directories. They are listed
///   only while the metadata has no directory IDs, and a long list is spread over several reports.
public record SlownessReport(
        SortedMap<Integer, Integer> fetchMs,
        @Nullable Flush flush,
        boolean isMetadataStalled,
        List<StalledDirectory> stalled,
        List<PartitionId> stalledLeaders) {

    /// The maximum size of [#fetchMs()].
    public static final int PARTNERS_MAX = 32;

    /// The maximum size of [#stalledLeaders()], which then takes 40 kB.
    public static final int LEADERS_MAX = 2_000;

    /// The timeout of a fetch, and the latency that a failed one counts as.
    public static final int NO_RESPONSE_MS = 5_000;

    private static final int DIRECTORIES_MAX = 1_000;

    /// The recent latency of a small write and its flush.
    public record Flush(String directory, int latencyMs) {}

    /// @param id [Uuid#ZERO] if the directory has none
    public record StalledDirectory(String path, Uuid id, int stalledMs) {}

    public SlownessReport {
        fetchMs = Collections.unmodifiableSortedMap(new TreeMap<>(fetchMs));
        stalled = List.copyOf(stalled);
        stalledLeaders = List.copyOf(stalledLeaders);
    }

    /// Returns the content of the heartbeat's tagged field.
    public byte[] toBytes() {
        ByteBuf buffer = Unpooled.buffer();
        var writer = new MessageWriter(buffer);
        writer.writeUnsignedVarint(fetchMs.size());
        fetchMs.forEach((brokerId, latencyMs) -> {
            writer.writeUnsignedVarint(brokerId);
            writer.writeUnsignedVarint(latencyMs);
        });
        writer.writeBoolean(flush != null);
        if (flush != null) {
            writer.writeString(flush.directory(), true);
            writer.writeUnsignedVarint(flush.latencyMs());
        }
        writer.writeBoolean(isMetadataStalled);
        writer.writeUnsignedVarint(stalled.size());
        for (StalledDirectory directory : stalled) {
            writer.writeString(directory.path(), true);
            writer.writeUuid(directory.id());
            writer.writeUnsignedVarint(directory.stalledMs());
        }
        writer.writeUnsignedVarint(stalledLeaders.size());
        for (PartitionId partition : stalledLeaders) {
            writer.writeUuid(partition.topicId());
            writer.writeUnsignedVarint(partition.partition());
        }
        return ByteBufUtil.getBytes(buffer);
    }

    /// Reads a tagged field, and ignores the data that a later release appends.
    ///
    /// @throws MalformedMessageException if the report is damaged or too large
    public static SlownessReport read(byte[] field) {
        var reader = new MessageReader(Unpooled.wrappedBuffer(field));
        var fetchMs = new TreeMap<Integer, Integer>();
        for (int left = readUpTo(reader, PARTNERS_MAX); left > 0; left--) {
            fetchMs.put(readNumber(reader), readNumber(reader));
        }
        Flush flush =
                reader.readBoolean()
                        ? new Flush(reader.readString(true), readNumber(reader))
                        : null;
        boolean isMetadataStalled = reader.readBoolean();
        var stalled = new ArrayList<StalledDirectory>();
        for (int left = readUpTo(reader, DIRECTORIES_MAX); left > 0; left--) {
            stalled.add(
                    new StalledDirectory(
                            reader.readString(true), reader.readUuid(), readNumber(reader)));
        }
        var leaders = new ArrayList<PartitionId>();
        for (int left = readUpTo(reader, LEADERS_MAX); left > 0; left--) {
            leaders.add(new PartitionId(reader.readUuid(), readNumber(reader)));
        }
        return new SlownessReport(fetchMs, flush, isMetadataStalled, stalled, leaders);
    }

    private static int readNumber(MessageReader reader) {
        return readUpTo(reader, Integer.MAX_VALUE);
    }

    private static int readUpTo(MessageReader reader, int max) {
        int value = reader.readUnsignedVarint();
        if (value < 0 || value > max) {
            throw new MalformedMessageException(
                    reader.position(), "a number above " + max + " in a report of slowness");
        }
        return value;
    }
}
