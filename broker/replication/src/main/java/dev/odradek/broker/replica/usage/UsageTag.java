package dev.odradek.broker.replica.usage;

import dev.odradek.broker.replica.usage.TrafficHistory.Sample;
import dev.odradek.broker.replica.usage.UsageReport.Remote;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.codec.RawTaggedField;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Encodes a [UsageReport] as a tagged field of DescribeLogDirs. Kafka skips tagged fields that it
/// does not know (KIP-482), and Odradek adds this one to a response only if the request has it, so
/// other clients never see it. Sample times travel as ages, which makes them independent of the
/// clocks of both nodes.
public final class UsageTag {
    /// Bounds the work for a chart. An hour has about 360 samples.
    static final int SAMPLES_MAX = 1_000;

    private static final int SAMPLE_BYTES = 5 * Long.BYTES;
    private static final int RATES_BYTES_MIN = 1 + 3 * Double.BYTES;
    private static final int REMOTE_BYTES = Integer.BYTES + 2 * Long.BYTES;
    private static final int OBJECT_BYTES = 64;

    /// The content that a request asks for.
    public enum Scope {
        NODE,
        /// Includes [UsageReport#topics()].
        TOPICS
    }

    private UsageTag() {}

    /// Returns the tagged fields of a request.
    public static List<RawTaggedField> request(Scope scope) {
        return List.of(PrivateTag.USAGE.field(new byte[] {(byte) (scope == Scope.TOPICS ? 1 : 0)}));
    }

    /// Returns the scope that a request asks for, or null if it asks for no report.
    static @Nullable Scope requested(List<RawTaggedField> fields) {
        byte[] field = PrivateTag.USAGE.find(fields);
        if (field == null || field.length == 0) {
            return null;
        }
        return field[0] == 0 ? Scope.NODE : Scope.TOPICS;
    }

    /// Returns the tagged fields of a response. The topics are omitted if the receiver would reject
    /// a field of their size.
    ///
    /// @param nowMs the sender's monotonic time
    static List<RawTaggedField> write(UsageReport report, long nowMs) {
        ByteBuf buffer = Unpooled.buffer();
        var writer = new MessageWriter(buffer);
        writer.writeLong(report.uptimeMs());
        writer.writeLong(report.cpuMs());
        writer.writeLong(report.heapUsedBytes());
        writer.writeLong(report.connections());
        writer.writeStringList(report.stalledDirectories(), true);
        writer.writeLength(report.history().samples().size(), true);
        for (Sample sample : report.history().samples()) {
            writer.writeLong(nowMs - sample.atMs());
            writer.writeLong(sample.bytesIn());
            writer.writeLong(sample.bytesOut());
            writer.writeLong(sample.recordsIn());
            writer.writeLong(sample.requests());
        }
        int topicsAt = buffer.writerIndex();
        UsageReport.Topics topics = report.topics();
        writer.writeBoolean(topics != null);
        if (topics != null) {
            writeTopics(writer, topics);
        }
        writeReserved(writer, report.reservedBytes());
        if (buffer.writerIndex() > MessageReader.UNKNOWN_TAG_BYTES_MAX) {
            buffer.writerIndex(topicsAt).writeBoolean(false);
            writeReserved(writer, report.reservedBytes());
        }
        return List.of(PrivateTag.USAGE.field(ByteBufUtil.getBytes(buffer)));
    }

    private static void writeReserved(MessageWriter writer, Map<String, Long> reservedBytes) {
        writer.writeLength(reservedBytes.size(), true);
        reservedBytes.forEach((path, bytes) -> {
            writer.writeString(path, true);
            writer.writeLong(bytes);
        });
    }

    private static void writeTopics(MessageWriter writer, UsageReport.Topics topics) {
        writer.writeLength(topics.rates().size(), true);
        topics.rates()
                .forEach((topic, rates) -> {
                    writer.writeString(topic, true);
                    writer.writeDouble(rates.bytesIn());
                    writer.writeDouble(rates.bytesOut());
                    writer.writeDouble(rates.recordsIn());
                });
        var byTopic =
                topics.remote().entrySet().stream()
                        .collect(Collectors.groupingBy(each -> each.getKey().topic()));
        writer.writeLength(byTopic.size(), true);
        byTopic.forEach((topic, partitions) -> {
            writer.writeString(topic, true);
            writer.writeLength(partitions.size(), true);
            for (var partition : partitions) {
                writer.writeInt(partition.getKey().partition());
                writer.writeLong(partition.getValue().sizeBytes());
                writer.writeLong(partition.getValue().lagBytes());
            }
        });
    }

    /// Returns the report in the tagged fields of a response, or null if there is none.
    ///
    /// @param nowMs the receiver's monotonic time
    /// @throws MalformedMessageException if the report is damaged
    public static @Nullable UsageReport read(List<RawTaggedField> fields, long nowMs) {
        byte[] field = PrivateTag.USAGE.find(fields);
        if (field == null) {
            return null;
        }
        ByteBuf buffer = Unpooled.wrappedBuffer(field);
        var reader = new MessageReader(buffer);
        return new UsageReport(
                reader.readLong(),
                reader.readLong(),
                reader.readLong(),
                reader.readLong(),
                reader.readStringList(true),
                readHistory(reader, nowMs),
                reader.readBoolean() ? readTopics(reader) : null,
                // The report of an earlier release ends here.
                buffer.isReadable() ? readReserved(reader) : Map.of());
    }

    private static Map<String, Long> readReserved(MessageReader reader) {
        var byPath = new HashMap<String, Long>();
        for (int left = reader.readListLength(true, 1 + Long.BYTES, OBJECT_BYTES);
                left > 0;
                left--) {
            byPath.put(reader.readString(true), reader.readLong());
        }
        return byPath;
    }

    private static TrafficHistory readHistory(MessageReader reader, long nowMs) {
        int count = reader.readListLength(true, SAMPLE_BYTES, OBJECT_BYTES);
        if (count > SAMPLES_MAX) {
            throw new MalformedMessageException(
                    reader.position(), "more than " + SAMPLES_MAX + " traffic samples");
        }
        var samples = new ArrayList<Sample>(count);
        long previousAgeMs = Long.MAX_VALUE;
        for (int i = 0; i < count; i++) {
            long ageMs = reader.readLong();
            if (ageMs < 0 || ageMs > previousAgeMs) {
                throw new MalformedMessageException(
                        reader.position(), "a traffic sample that is out of order");
            }
            previousAgeMs = ageMs;
            samples.add(
                    new Sample(
                            nowMs - ageMs,
                            reader.readLong(),
                            reader.readLong(),
                            reader.readLong(),
                            reader.readLong()));
        }
        return new TrafficHistory(samples);
    }

    private static UsageReport.Topics readTopics(MessageReader reader) {
        var rates = new HashMap<String, Rates>();
        for (int left = reader.readListLength(true, RATES_BYTES_MIN, OBJECT_BYTES);
                left > 0;
                left--) {
            rates.put(
                    reader.readString(true),
                    new Rates(reader.readDouble(), reader.readDouble(), reader.readDouble(), 0));
        }
        var remote = new HashMap<TopicPartition, Remote>();
        for (int topics = reader.readListLength(true, 2, 0); topics > 0; topics--) {
            String topic = reader.readString(true);
            for (int left = reader.readListLength(true, REMOTE_BYTES, OBJECT_BYTES);
                    left > 0;
                    left--) {
                remote.put(
                        new TopicPartition(topic, reader.readInt()),
                        new Remote(reader.readLong(), reader.readLong()));
            }
        }
        return new UsageReport.Topics(rates, remote);
    }
}
