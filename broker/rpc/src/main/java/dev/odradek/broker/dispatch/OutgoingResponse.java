package dev.odradek.broker.dispatch;

import dev.odradek.broker.dispatch.heap.HeapCharge;
import dev.odradek.log.ReleasableRecords;
import dev.odradek.wire.codec.Footprint;
import dev.odradek.wire.codec.FramePart;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.message.ResponseHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// A response that has not been encoded yet. May be created on any thread, and is then consumed
/// once, on one thread, by either [#encode] or [#discard].
public final class OutgoingResponse {
    private static final int INITIAL_BYTES = 256;

    /// An upper bound for the frame length and the header.
    private static final int HEADER_BYTES = 16;

    private static final short NO_HEADER = -1;
    private static final int[] NO_FAILURES = {};

    private final int correlationId;
    private final short headerVersion;
    private final short bodyVersion;
    private final Message body;
    private final @Nullable OutgoingResponse wrapped;

    private @Nullable List<FramePart> encodedAhead;
    private final AtomicReference<@Nullable HeapCharge> charge = new AtomicReference<>();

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

    /// Encodes a response without records to the heap now, so that [#encode] costs nothing.
    ///
    /// @param objects the charge for the objects, or an empty one to estimate them here. If this
    ///   succeeds, it passes to the response
    /// @return why the response must be dropped, or null on success
    @Nullable String encodeAhead(HeapCharge objects, int bytesMax) {
        if (encodedAhead != null) {
            objects.release();
            return null;
        }
        Footprint footprint = footprint();
        if (footprint == null) {
            charge.set(objects);
            return null;
        }
        // The footprint counts shared objects repeatedly.
        long objectBytes =
                objects.bytes() == 0
                        ? footprint.structureBytes()
                        : Math.min(objects.bytes(), footprint.structureBytes());
        int capacity = (int) Math.min(HEADER_BYTES + footprint.encodedBytes(), bytesMax);
        if (!objects.tryHold(objectBytes + capacity)) {
            return capacity == bytesMax
                    ? tooLarge(bytesMax)
                    : objects.describeShortage(objectBytes + capacity);
        }
        try {
            encodedAhead = encodeTo(Unpooled.buffer(capacity, bytesMax));
        } catch (IndexOutOfBoundsException e) {
            // Netty has no exception type for a full buffer. Any other cause is handled as below.
            if (String.valueOf(e.getMessage()).contains("exceeds maxCapacity")) {
                return tooLarge(bytesMax);
            }
        } catch (RuntimeException | LinkageError | VirtualMachineError _) {
            // encode() tries again, and its caller reports the failure.
        }
        charge.set(objects);
        return null;
    }

    /// Checks the size of a response that was not encoded ahead.
    ///
    /// @param objects charged for the objects; null if they are encoded at once
    /// @return why the response must be dropped, or null on success
    public @Nullable String admit(@Nullable HeapCharge objects, int bytesMax) {
        if (encodedAhead != null) {
            return null;
        }
        Footprint footprint = footprint();
        if (footprint == null) {
            return null;
        }
        if (footprint.encodedBytes() > bytesMax) {
            return tooLarge(bytesMax);
        }
        return objects == null || objects.tryHold(footprint.objectBytes())
                ? null
                : objects.describeShortage(footprint.objectBytes());
    }

    /// Returns null for a malformed body. [#encode] then fails too, and its caller reports that.
    private @Nullable Footprint footprint() {
        try {
            return Footprint.of(body);
        } catch (RuntimeException | LinkageError | VirtualMachineError _) {
            return null;
        }
    }

    private String tooLarge(int bytesMax) {
        return "a %s would exceed %d bytes, a sixth of the heap. Request fewer items at a time, or raise -Xmx"
                .formatted(body.getClass().getSimpleName(), bytesMax);
    }

    /// Removes and returns the charge of a response that was encoded ahead, which the caller must
    /// then release.
    public @Nullable HeapCharge takeCharge() {
        return charge.get() == null ? null : charge.getAndSet(null);
    }

    void releaseCharge() {
        if (takeCharge() instanceof HeapCharge taken) {
            taken.release();
        }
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
    public void discard() {
        releaseCharge();
        if (encodedAhead != null) {
            release(encodedAhead);
        } else {
            Footprint.forEachRecords(body, records -> release(new FramePart.Records(records)));
        }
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
