package dev.odradek.broker.client;

import dev.odradek.broker.dispatch.OutgoingResponse;
import dev.odradek.log.FileRecords;
import dev.odradek.log.LogSlice;
import dev.odradek.log.PooledRecords;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.FramePart;
import dev.odradek.wire.codec.RecordBytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/// Reads a response, including its records, into memory for callers that have no socket.
final class InMemoryResponse {
    private InMemoryResponse() {}

    /// Reads the whole response and releases its resources. May block on the disk.
    ///
    /// @return the header and body, in a heap buffer
    /// @throws IOException if the records cannot be read
    static ByteBuf read(OutgoingResponse response) throws IOException {
        List<FramePart> parts = response.encode(UnpooledByteBufAllocator.DEFAULT);
        try {
            ByteBuf frame =
                    Unpooled.buffer(parts.stream().mapToInt(InMemoryResponse::sizeBytes).sum());
            for (FramePart part : parts) {
                switch (part) {
                    case FramePart.Bytes(ByteBuf bytes) ->
                            frame.writeBytes(bytes, bytes.readerIndex(), bytes.readableBytes());
                    case FramePart.Records(RecordBytes records) -> copy(records, frame);
                }
            }
            return frame.skipBytes(Integer.BYTES);
        } finally {
            OutgoingResponse.release(parts);
        }
    }

    private static int sizeBytes(FramePart part) {
        return switch (part) {
            case FramePart.Bytes(ByteBuf bytes) -> bytes.readableBytes();
            case FramePart.Records(RecordBytes records) -> records.sizeBytes();
        };
    }

    private static void copy(RecordBytes records, ByteBuf frame) throws IOException {
        int end = frame.writerIndex() + records.sizeBytes();
        switch (records) {
            case BufferedRecords(ByteBuf buffer) ->
                    frame.writeBytes(buffer, buffer.readerIndex(), buffer.readableBytes());
            case PooledRecords pooled ->
                    pooled.buffers()
                            .forEach(each ->
                                    frame.writeBytes(
                                            each, each.readerIndex(), each.readableBytes()));
            case LogSlice slice -> slice.readInto(frame);
            case FileRecords inFile -> {
                var bytes = ByteBuffer.allocate(inFile.sizeBytes());
                inFile.lease().file().read(bytes, inFile.position());
                if (!inFile.isTruncated()) {
                    frame.writeBytes(bytes.flip());
                }
            }
            default ->
                    throw new IllegalStateException(
                            "Unsupported records type " + records.getClass());
        }
        if (frame.writerIndex() != end) {
            throw new IOException("the log was truncated while it was being read; try again");
        }
    }
}
