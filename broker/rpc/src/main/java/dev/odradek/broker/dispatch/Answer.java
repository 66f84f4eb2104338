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

/// A response that is not bytes yet. Made on any thread, then used on one, once: either [#encode]
/// or [#discard].
public final class Answer {
    private static final int INITIAL_BYTES = 256;
    private static final short NO_HEADER = -1;
    private static final int[] NO_FAILURES = {};

    private final int correlationId;
    private final short headerVersion;
    private final short bodyVersion;
    private final Message body;
    private final @Nullable Answer within;

    private @Nullable List<FramePart> encodedAhead;

    // Known once it is encoded.
    private int sizeBytes;
    private int successes;
    private int[] failures = NO_FAILURES;

    /// @param headerVersion version of the response header
    /// @param bodyVersion version of `body`
    public Answer(int correlationId, short headerVersion, short bodyVersion, Message body) {
        this(correlationId, headerVersion, bodyVersion, body, null);
    }

    private Answer(
            int correlationId,
            short headerVersion,
            short bodyVersion,
            Message body,
            @Nullable Answer within) {
        this.correlationId = correlationId;
        this.headerVersion = headerVersion;
        this.bodyVersion = bodyVersion;
        this.body = body;
        this.within = within;
    }

    /// The same, known as one that carries another, whose errors are those that count.
    Answer around(Answer carried) {
        return new Answer(correlationId, headerVersion, bodyVersion, body, carried);
    }

    /// A frame without a header, as logins without SaslAuthenticate exchange them.
    public static Answer bare(Message body) {
        return new Answer(0, NO_HEADER, body.highestVersion(), body);
    }

    /// The message that will be sent.
    public Message body() {
        return body;
    }

    /// What was asked for in the end: the answer within, where this one carries another.
    public Answer innermost() {
        return within == null ? this : within;
    }

    /// Version of [#body()].
    public short bodyVersion() {
        return bodyVersion;
    }

    /// Length of the frame, with the records in it; 0 until it is encoded.
    public int sizeBytes() {
        return sizeBytes;
    }

    /// How many error codes in it say that all is well; 0 until it is encoded.
    public int successes() {
        return successes;
    }

    /// As [MessageWriter#failures()], once it is encoded.
    public int[] failures() {
        return failures;
    }

    /// Writes length, header and body.
    ///
    /// @return the frame in order; the caller owns the buffers and the records in it
    /// @throws RuntimeException when the handler built a body that `bodyVersion` cannot carry:
    ///   nothing is left to release
    public List<FramePart> encode(ByteBufAllocator allocator) {
        return encodedAhead != null
                ? encodedAhead
                : encodeTo(allocator.directBuffer(INITIAL_BYTES));
    }

    /// Encodes the response to the heap now, so that [#encode] costs nothing.
    void encodeAhead() {
        try {
            encodedAhead = encodeTo(Unpooled.buffer(INITIAL_BYTES));
        } catch (RuntimeException | LinkageError | VirtualMachineError _) {
            // encode() tries again, and its caller reports the failure.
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
            note(writer);
        } catch (RuntimeException | Error e) {
            release(writer.parts());
            throw e;
        }
        return writer.parts();
    }

    private void note(MessageWriter writer) {
        sizeBytes = writer.sizeBytes();
        successes = writer.successes();
        failures = writer.failures();
    }

    /// Writes header and body without their length, as an envelope carries them: for answers
    /// without records.
    public byte[] payload() {
        var writer = new MessageWriter(Unpooled.buffer(INITIAL_BYTES));
        new ResponseHeader().correlationId(correlationId).write(writer, headerVersion);
        body.write(writer, bodyVersion);
        note(writer);
        return ByteBufUtil.getBytes(writer.buffer());
    }

    /// Gives back what the records in the response hold, instead of sending them.
    public void discard(ByteBufAllocator allocator) {
        release(encode(allocator));
    }

    /// Releases every part of an encoded answer.
    public static void release(List<FramePart> parts) {
        for (FramePart part : parts) {
            release(part);
        }
    }

    /// Releases one part of an encoded answer.
    public static void release(FramePart part) {
        switch (part) {
            case FramePart.Bytes(ByteBuf bytes) -> bytes.release();
            case FramePart.Records(ReleasableRecords records) -> records.release();
            case FramePart.Records _ -> {
                // These bytes have another owner.
            }
        }
    }
}
