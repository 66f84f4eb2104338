package dev.odradek.broker.node;

import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.codec.RawTaggedField;
import dev.odradek.wire.message.DescribeLogDirsRequest;
import dev.odradek.wire.message.DescribeLogDirsResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Encodes a [NodeReport] as a tagged field, which a response has only if its request does. Kafka
/// and Odradek 1.0.0 ignore the field.
public final class NodeReportTag {
    private static final int TEXT_CHARS_MAX = 1_000;
    private static final int ENTRY_BYTES_MIN = 2 + Integer.BYTES + Long.BYTES;
    private static final int OBJECT_BYTES = 64;
    private static final byte WITH_CLUSTER = 1;

    private NodeReportTag() {}

    /// Returns the field of a request.
    public static RawTaggedField request() {
        return PrivateTag.NODE_REPORT.field(new byte[0]);
    }

    /// Returns a request for a broker's report and log directories, without their partitions.
    public static DescribeLogDirsRequest probe() {
        return new DescribeLogDirsRequest()
                .topics(List.of())
                .unknownTaggedFields(List.of(request()));
    }

    /// Like [#probe], but the report also has the [ClusterProblems], except from release 1.1.0.
    public static DescribeLogDirsRequest probeCluster() {
        return probe().unknownTaggedFields(
                        List.of(PrivateTag.NODE_REPORT.field(new byte[] {WITH_CLUSTER})));
    }

    public static boolean isClusterRequested(List<RawTaggedField> fields) {
        return PrivateTag.NODE_REPORT.find(fields) instanceof byte[] flags
                && flags.length > 0
                && (flags[0] & WITH_CLUSTER) != 0;
    }

    /// Whether the response to a [#probe] shows that the broker's software has no reports.
    public static boolean isUnsupported(DescribeLogDirsResponse response) {
        return response.errorCode() == 0
                && PrivateTag.NODE_REPORT.find(response.unknownTaggedFields()) == null;
    }

    public static boolean isRequested(List<RawTaggedField> fields) {
        return PrivateTag.NODE_REPORT.find(fields) != null;
    }

    /// Returns the field of a response.
    public static RawTaggedField write(NodeReport report) {
        ByteBuf buffer = Unpooled.buffer();
        var writer = new MessageWriter(buffer);
        writer.writeString(report.version(), true);
        writer.writeString(report.commit(), true);
        writer.writeLength(report.directories().size(), true);
        for (NodeReport.Directory each : report.directories()) {
            writer.writeString(each.path(), true);
            writer.writeString(truncate(each.failure()), true);
            writer.writeInt(each.damagedLogs());
            writer.writeLong(each.lastScrubAgeMs());
        }
        writer.writeLength(report.problems().size(), true);
        for (NodeProblem each : report.problems()) {
            TopicPartition partition = each.partition();
            writer.writeString(each.kind().name(), true);
            writer.writeString(partition == null ? "" : partition.topic(), true);
            writer.writeInt(partition == null ? -1 : partition.partition());
            writer.writeLong(each.firstOffset());
            writer.writeString(truncate(each.detail()), true);
        }
        writer.writeInt(report.omitted());
        writer.writeBoolean(report.hasClusterProblems());
        writer.writeBoolean(report.metadataDisk() != null);
        if (report.metadataDisk() instanceof NodeReport.Space disk) {
            writer.writeString(disk.path(), true);
            writer.writeLong(disk.capacityBytes());
            writer.writeLong(disk.usableBytes());
        }
        return PrivateTag.NODE_REPORT.field(ByteBufUtil.getBytes(buffer));
    }

    private static String truncate(String text) {
        return text.substring(0, Math.min(text.length(), TEXT_CHARS_MAX));
    }

    /// Returns the report in the tagged fields of a response, or null if there is none. A problem
    /// whose kind is from a later release counts as omitted.
    ///
    /// @throws dev.odradek.wire.codec.MalformedMessageException if the report is invalid
    public static @Nullable NodeReport read(List<RawTaggedField> fields) {
        byte[] field = PrivateTag.NODE_REPORT.find(fields);
        if (field == null) {
            return null;
        }
        ByteBuf buffer = Unpooled.wrappedBuffer(field);
        var reader = new MessageReader(buffer);
        String version = reader.readString(true);
        String commit = reader.readString(true);
        var directories = new ArrayList<NodeReport.Directory>();
        for (int left = reader.readListLength(true, ENTRY_BYTES_MIN, OBJECT_BYTES);
                left > 0;
                left--) {
            directories.add(
                    new NodeReport.Directory(
                            reader.readString(true),
                            reader.readString(true),
                            reader.readInt(),
                            reader.readLong()));
        }
        var problems = new ArrayList<NodeProblem>();
        int count = reader.readListLength(true, ENTRY_BYTES_MIN, OBJECT_BYTES);
        for (int i = 0; i < count; i++) {
            readProblem(reader).ifPresent(problems::add);
        }
        int omitted = reader.readInt() + count - problems.size();
        // The report of release 1.1.0 ends here.
        boolean isExtended = buffer.isReadable();
        boolean hasClusterProblems = isExtended && reader.readBoolean();
        NodeReport.Space metadataDisk =
                isExtended && reader.readBoolean()
                        ? new NodeReport.Space(
                                reader.readString(true), reader.readLong(), reader.readLong())
                        : null;
        return new NodeReport(
                version, commit, directories, problems, omitted, metadataDisk, hasClusterProblems);
    }

    private static Optional<NodeProblem> readProblem(MessageReader reader) {
        String name = reader.readString(true);
        String topic = reader.readString(true);
        int index = reader.readInt();
        long firstOffset = reader.readLong();
        String detail = reader.readString(true);
        TopicPartition partition = index < 0 ? null : new TopicPartition(topic, index);
        return Arrays.stream(NodeProblem.Kind.values())
                .filter(kind -> kind.name().equals(name))
                .findAny()
                .map(kind -> new NodeProblem(kind, partition, firstOffset, detail));
    }
}
