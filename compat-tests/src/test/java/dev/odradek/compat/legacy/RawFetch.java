package dev.odradek.compat.legacy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.hostile.Wire;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// A Fetch request of version 0 to 3, which Kafka's current classes cannot write.
public record RawFetch(int version, int replicaId, int bytesMax, List<Part> parts) {
    static final int MIB = 1 << 20;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    public record Part(String topic, int partition, long offset, int bytesMax) {}

    public record Result(
            String topic, int partition, Errors error, long highWatermark, MemoryRecords messages) {
        /// Returns the offset after the highest whole message, or -1 if there is none.
        long nextOffset() {
            long next = -1;
            for (var message : messages.batches()) {
                message.ensureValid();
                next = Math.max(next, message.nextOffset());
            }
            return next;
        }
    }

    public static RawFetch of(int version, String topic, long offset, int bytesMax) {
        return new RawFetch(
                version, -1, Integer.MAX_VALUE, List.of(new Part(topic, 0, offset, bytesMax)));
    }

    public List<Result> call(Wire wire) throws IOException {
        send(wire);
        return receive(wire);
    }

    void send(Wire wire) throws IOException {
        var body = new ByteArrayOutputStream();
        var out = new DataOutputStream(body);
        out.writeInt(replicaId);
        out.writeInt(10); // the maximum wait
        out.writeInt(1); // the minimum size
        if (version >= 3) {
            out.writeInt(bytesMax);
        }
        out.writeInt(parts.size());
        for (Part part : parts) {
            out.writeUTF(part.topic());
            out.writeInt(1);
            out.writeInt(part.partition());
            out.writeLong(part.offset());
            out.writeInt(part.bytesMax());
        }
        wire.send(Wire.frame(Wire.header(ApiKeys.FETCH.id, version), body.toByteArray()));
    }

    List<Result> receive(Wire wire) throws IOException {
        Wire.Result received = wire.receive(TIMEOUT);
        assertThat(received).as("%s", this).isInstanceOf(Wire.Result.Response.class);
        var in = new ByteBufferAccessor(((Wire.Result.Response) received).bytes());
        assertThat(in.readInt()).isEqualTo(Wire.CORRELATION_ID);
        if (version >= 1) {
            assertThat(in.readInt()).as("throttle time").isZero();
        }
        List<Result> results = new ArrayList<>();
        for (int topics = in.readInt(); topics > 0; topics--) {
            String topic = in.readString(in.readShort());
            for (int partitions = in.readInt(); partitions > 0; partitions--) {
                results.add(
                        new Result(
                                topic,
                                in.readInt(),
                                Errors.forCode(in.readShort()),
                                in.readLong(),
                                MemoryRecords.readableRecords(
                                        in.readByteBuffer(Math.max(0, in.readInt())))));
            }
        }
        assertThat(in.remaining()).isZero();
        return results;
    }
}
