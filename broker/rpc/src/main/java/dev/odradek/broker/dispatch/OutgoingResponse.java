package dev.odradek.broker.dispatch;

import dev.odradek.log.ReleasableRecords;
import dev.odradek.wire.codec.FramePart;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.message.ResponseHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A response that has not been encoded yet. May be created on any thread, and is then consumed
/// once, on one thread, by either [#encode] or [#discard].
public final class OutgoingResponse {
    private static final int INITIAL_BYTES = 256;
    private static final short NO_HEADER = -1;
    private static final int[] NO_FAILURES = {};

    private final int correlationId;
    private final short headerVersion;
    private final short bodyVersion;
    private final Message body;
    private final @Nullable OutgoingResponse wrapped;

    private @Nullable List<FramePart> encodedAhead;
    private @Nullable Runnable onWritten;

    // Set when the response is encoded.
    private int sizeBytes;
    private int successes;
    private int[] failures = NO_FAILURES;

    /// @param headerVersion version of the response header
    /// @param bodyVersion version of `body`
    public OutgoingResponse(
            int correlationId, short headerVersion, short bodyVersion, Message body) {
        this(correlationId, headerVersion, bodyVersion, body, null);
    }

    private OutgoingResponse(
            int correlationId,
            short headerVersion,
            short bodyVersion,
            Message body,
            @Nullable OutgoingResponse wrapped) {
        this.correlationId = correlationId;
        this.headerVersion = headerVersion;
        this.bodyVersion = bodyVersion;
        this.body = body;
        this.wrapped = wrapped;
    }

    /// Returns a copy of this envelope response that wraps `carried`. Metrics count the errors of
    /// `carried`, not those of the envelope.
    OutgoingResponse wrapping(OutgoingResponse carried) {
        return new OutgoingResponse(correlationId, headerVersion, bodyVersion, body, carried);
    }

    /// Returns a response without a header, as used by SASL exchanges that predate
    /// SaslAuthenticate.
    public static OutgoingResponse withoutHeader(Message body) {
        return new OutgoingResponse(0, NO_HEADER, body.highestVersion(), body);
    }

    /// The message that will be sent.
    public Message body() {
        return body;
    }

    /// Returns the wrapped response if this is an envelope response, otherwise this response.
    public OutgoingResponse innermost() {
        return wrapped == null ? this : wrapped;
    }

    /// Version of [#body()].
    public short bodyVersion() {
        return bodyVersion;
    }

    /// The length of the frame, including its records; 0 until the response is encoded.
    public int sizeBytes() {
        return sizeBytes;
    }

    /// The number of error codes in the response that are NONE; 0 until the response is encoded.
    public int successes() {
        return successes;
    }

    /// The error counts from [MessageWriter#failures()]; empty until the response is encoded.
    public int[] failures() {
        return failures;
    }

    /// Encodes the length, header and body.
    ///
    /// @return the parts of the frame in order; the caller owns their buffers and records
    /// @throws RuntimeException if the body cannot be represented in `bodyVersion`; nothing is left
    ///   to release
    public List<FramePart> encode(ByteBufAllocator allocator) {
        return encodedAhead != null
                ? encodedAhead
                : encodeTo(allocator.directBuffer(INITIAL_BYTES));
    }

    /// Encodes the response to the heap now, so that [#encode] costs nothing.
    ///
    /// @return false if it exceeds `bytesMax`
    boolean encodeAhead(int bytesMax) {
        try {
            if (encodedAhead == null) {
                encodedAhead = encodeTo(Unpooled.buffer(INITIAL_BYTES, bytesMax));
            }
        } catch (IndexOutOfBoundsException e) {
            // Netty has no exception type for a full buffer. Any other cause is handled as below.
            return !String.valueOf(e.getMessage()).contains("exceeds maxCapacity");
        } catch (RuntimeException | LinkageError | VirtualMachineError _) {
            // encode() tries again, and its caller reports the failure.
        }
        return true;
    }

    /// Offers a task to the connection, which runs it once it no longer holds the encoded bytes.
    void onWritten(Runnable task) {
        onWritten = task;
    }

    /// Removes and returns the task of [#onWritten], which the caller must then run.
    public @Nullable Runnable takeOnWritten() {
        Runnable task = onWritten;
        onWritten = null;
        return task;
    }

    private List<FramePart> encodeTo(ByteBuf buffer) {
        var writer = new MessageWriter(buffer);
        try {
            int lengthAt = writer.reserveInt();
            if (headerVersion != NO_HEADER) {
                new ResponseHeader().correlationId(correlationId).write(writer, headerVersion);
            }
            body.write(writer, bodyVersion);
            writer.fillInt(lengthAt, writer.sizeBytes() - Integer.BYTES);
            recordStats(writer);
        } catch (RuntimeException | Error e) {
            release(writer.parts());
            throw e;
        }
        return writer.parts();
    }

    private void recordStats(MessageWriter writer) {
        sizeBytes = writer.sizeBytes();
        successes = writer.successes();
        failures = writer.failures();
    }

    /// Encodes the header and body without the length prefix, for use in an envelope. Only for
    /// responses without records.
    public byte[] payload() {
        var writer = new MessageWriter(Unpooled.buffer(INITIAL_BYTES));
        new ResponseHeader().correlationId(correlationId).write(writer, headerVersion);
        body.write(writer, bodyVersion);
        recordStats(writer);
        return ByteBufUtil.getBytes(writer.buffer());
    }

    /// Releases the records in the response without sending them.
    public void discard(ByteBufAllocator allocator) {
        release(encode(allocator));
    }

    /// Releases every part of an encoded response.
    public static void release(List<FramePart> parts) {
        for (FramePart part : parts) {
            release(part);
        }
    }

    /// Releases one part of an encoded response.
    public static void release(FramePart part) {
        switch (part) {
            case FramePart.Bytes(ByteBuf bytes) -> bytes.release();
            case FramePart.Records(ReleasableRecords records) -> records.release();
            case FramePart.Records _ -> {
                // These records are owned elsewhere.
            }
        }
    }
}
