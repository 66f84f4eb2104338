package dev.odradek.benchmarks.load;

import dev.odradek.wire.Api;
import dev.odradek.wire.RequestFrames;
import dev.odradek.wire.ResponseFrames;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.FramePart;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.RequestHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.List;

/// Encodes requests and decodes responses at the latest stable version of each API.
final class Frames {
    private static final int PRODUCE_TIMEOUT_MS = 30_000;

    private Frames() {}

    /// Encodes a Produce request for one partition.
    static ByteBuffer produce(Topic topic, int partition, short acks, ByteBuf batch) {
        var data =
                new ProduceRequest.PartitionProduceData()
                        .index(partition)
                        .records(new BufferedRecords(batch));
        return request(
                Apis.PRODUCE,
                new ProduceRequest()
                        .acks(acks)
                        .timeoutMs(PRODUCE_TIMEOUT_MS)
                        .topicData(
                                List.of(
                                        new ProduceRequest.TopicProduceData()
                                                .topicId(topic.id())
                                                .partitionData(List.of(data)))));
    }

    /// Encodes a request into a direct buffer that is ready to be written. The correlation ID is
    /// always 0, because responses arrive in request order.
    static <Q extends Message> ByteBuffer request(Api<Q, ?> api, Q request) {
        var header =
                new RequestHeader()
                        .requestApiKey(api.key().id())
                        .requestApiVersion(api.highestVersion())
                        .correlationId(0)
                        .clientId("odradek-benchmark");
        ByteBuf bytes = Unpooled.buffer();
        for (FramePart part : RequestFrames.write(Unpooled.buffer(), header, request)) {
            if (part instanceof FramePart.Bytes(ByteBuf each)) {
                bytes.writeBytes(each);
            } else {
                throw new IllegalArgumentException("a request must not contain a file region");
            }
        }
        return ByteBuffer.allocateDirect(bytes.readableBytes())
                .put(bytes.nioBuffer())
                .flip()
                .asReadOnlyBuffer();
    }

    /// Decodes a response without its size prefix. Records are not copied out of the buffer.
    static <R extends Message> R response(Api<?, R> api, ByteBuf body) {
        short version = api.highestVersion();
        var reader = new MessageReader(body);
        ResponseFrames.readHeader(reader, api, version);
        return api.readResponse(reader, version);
    }
}
