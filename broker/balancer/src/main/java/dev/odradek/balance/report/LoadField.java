package dev.odradek.balance.report;

import dev.odradek.balance.DirectoryLoad;
import dev.odradek.balance.ReplicaLoad;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.codec.Varints;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Encodes the heartbeat field [dev.odradek.wire.PrivateTag#LOAD]. The layout is in
/// `docs/internals/formats.md`.
///
/// A request holds [LoadReport]s. A response lists the brokers about which the controller wants
/// reports from the receiver, each with the number of the last report that it has applied.
public final class LoadField {
    /// The maximum size of the field in a request.
    public static final int BYTES_MAX = 64 * 1024;

    /// The size of the length of any list that fits into the field.
    static final int LENGTH_BYTES_MAX = 3;

    /// The size that a report needs for each topic, besides its replicas.
    static final int TOPIC_BYTES_MAX = 2 * Long.BYTES + LENGTH_BYTES_MAX;

    private static final int REPORT_BYTES_MIN = Integer.BYTES + 2 * Long.BYTES + 3;
    private static final int DIRECTORY_BYTES_MIN = 4 * Long.BYTES + Integer.BYTES + 1;
    private static final int TOPIC_BYTES_MIN = 2 * Long.BYTES + 1;
    private static final int REPLICA_BYTES_MIN = 5;
    private static final int ACKNOWLEDGMENT_BYTES = Integer.BYTES + Long.BYTES;
    private static final int OBJECT_BYTES = 64;
    private static final List<ReplicaRole> ROLES = List.of(ReplicaRole.values());

    private final ByteBuf buffer;
    private final MessageReader reader;

    private LoadField(byte[] field) {
        buffer = Unpooled.wrappedBuffer(field);
        reader = new MessageReader(buffer);
    }

    /// Returns the field of a request.
    public static byte[] request(List<LoadReport> reports) {
        var writer = new MessageWriter(Unpooled.buffer());
        writer.writeLength(reports.size(), true);
        reports.forEach(report -> write(writer, report));
        return ByteBufUtil.getBytes(writer.buffer());
    }

    /// Returns the field of a response.
    ///
    /// @param applied the number of the last applied report, by broker ID
    public static byte[] response(SortedMap<Integer, Long> applied) {
        var writer = new MessageWriter(Unpooled.buffer());
        writer.writeLength(applied.size(), true);
        applied.forEach((brokerId, number) -> {
            writer.writeInt(brokerId);
            writer.writeLong(number);
        });
        return ByteBufUtil.getBytes(writer.buffer());
    }

    /// @throws MalformedMessageException if the field is damaged or exceeds [#BYTES_MAX]
    public static List<LoadReport> readRequest(byte[] field) {
        if (field.length > BYTES_MAX) {
            throw new MalformedMessageException(
                    BYTES_MAX, field.length + " bytes exceed the limit of " + BYTES_MAX);
        }
        return new LoadField(field).readReports();
    }

    /// @throws MalformedMessageException if the field is damaged
    public static SortedMap<Integer, Long> readResponse(byte[] field) {
        var reader = new MessageReader(Unpooled.wrappedBuffer(field));
        var applied = new TreeMap<Integer, Long>();
        for (int left = reader.readListLength(true, ACKNOWLEDGMENT_BYTES, OBJECT_BYTES);
                left > 0;
                left--) {
            applied.put(reader.readInt(), reader.readLong());
        }
        return applied;
    }

    static int sizeBytes(LoadReport report) {
        var writer = new MessageWriter(Unpooled.buffer());
        write(writer, report);
        return writer.sizeBytes();
    }

    static int sizeBytes(ReplicaReport replica) {
        return Varints.sizeOfUnsignedInt(replica.partition().partition())
                + 1
                + Varints.sizeOfUnsignedLong(replica.load().sizeBytes())
                + Varints.sizeOfUnsignedLong(replica.load().bytesInPerSecond())
                + Varints.sizeOfUnsignedLong(replica.load().bytesOutPerSecond());
    }

    private static void write(MessageWriter writer, LoadReport report) {
        writer.writeInt(report.brokerId());
        writer.writeLong(report.number());
        writer.writeLong(report.base());
        writer.writeBoolean(report.endsSample());
        writer.writeLength(report.directories().size(), true);
        report.directories()
                .forEach((id, directory) -> {
                    writer.writeUuid(id);
                    writer.writeString(directory.path(), true);
                    writer.writeLong(directory.capacityBytes());
                    writer.writeLong(directory.usedBytes());
                    writer.writeInt(directory.volume());
                });
        var byTopic = new LinkedHashMap<Uuid, List<ReplicaReport>>();
        for (ReplicaReport replica : report.replicas()) {
            byTopic.computeIfAbsent(replica.partition().topicId(), _ -> new ArrayList<>())
                    .add(replica);
        }
        writer.writeLength(byTopic.size(), true);
        byTopic.forEach((topicId, replicas) -> {
            writer.writeUuid(topicId);
            writer.writeLength(replicas.size(), true);
            for (ReplicaReport replica : replicas) {
                writer.writeUnsignedVarint(replica.partition().partition());
                writer.writeByte((byte) ROLES.indexOf(replica.role()));
                Varints.writeUnsignedLong(writer.buffer(), replica.load().sizeBytes());
                Varints.writeUnsignedLong(writer.buffer(), replica.load().bytesInPerSecond());
                Varints.writeUnsignedLong(writer.buffer(), replica.load().bytesOutPerSecond());
            }
        });
    }

    private List<LoadReport> readReports() {
        var reports = new ArrayList<LoadReport>();
        for (int left = readLength(REPORT_BYTES_MIN); left > 0; left--) {
            reports.add(
                    new LoadReport(
                            reader.readInt(),
                            reader.readLong(),
                            reader.readLong(),
                            reader.readBoolean(),
                            readDirectories(),
                            readReplicas()));
        }
        return reports;
    }

    private SortedMap<Uuid, DirectoryLoad> readDirectories() {
        var directories = new TreeMap<Uuid, DirectoryLoad>();
        for (int left = readLength(DIRECTORY_BYTES_MIN); left > 0; left--) {
            directories.put(
                    reader.readUuid(),
                    new DirectoryLoad(
                            reader.readString(true),
                            checkBytes(reader.readLong()),
                            checkBytes(reader.readLong()),
                            reader.readInt()));
        }
        return Collections.unmodifiableSortedMap(directories);
    }

    private List<ReplicaReport> readReplicas() {
        var replicas = new ArrayList<ReplicaReport>();
        for (int topics = readLength(TOPIC_BYTES_MIN); topics > 0; topics--) {
            Uuid topicId = reader.readUuid();
            for (int left = readLength(REPLICA_BYTES_MIN); left > 0; left--) {
                var partition = new PartitionId(topicId, reader.readUnsignedVarint());
                check(
                        replicas.isEmpty()
                                || replicas.getLast().partition().compareTo(partition) < 0,
                        "partitions are out of order");
                byte role = reader.readByte();
                check(role >= 0 && role < ROLES.size(), "a replica has an unknown role");
                var load = new ReplicaLoad(readFigure(), readFigure(), readFigure());
                replicas.add(new ReplicaReport(partition, ROLES.get(role), load));
            }
        }
        return replicas;
    }

    private int readLength(int elementBytesMin) {
        return reader.readListLength(true, elementBytesMin, OBJECT_BYTES);
    }

    private long readFigure() {
        return checkBytes(Varints.readUnsignedLong(buffer));
    }

    private long checkBytes(long bytes) {
        check(bytes >= 0, "a figure is negative");
        return bytes;
    }

    private void check(boolean isValid, String problem) {
        if (!isValid) {
            throw new MalformedMessageException(reader.position(), problem);
        }
    }
}
