package dev.odradek.broker.forward;

import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.message.EnvelopeRequest;
import dev.odradek.wire.message.EnvelopeResponse;
import java.nio.ByteBuffer;
import java.util.List;

/// The tagged field with which a controller reports its last committed metadata offset to a
/// forwarding broker. The response to a change usually arrives before the broker learns from the
/// metadata log that the change is committed.
final class CommittedOffsetTag {
    static final long UNKNOWN = -1;

    private CommittedOffsetTag() {}

    static EnvelopeRequest request(EnvelopeRequest envelope) {
        return envelope.unknownTaggedFields(
                List.of(PrivateTag.COMMITTED_OFFSET.field(new byte[0])));
    }

    static boolean isRequested(EnvelopeRequest envelope) {
        return PrivateTag.COMMITTED_OFFSET.find(envelope.unknownTaggedFields()) != null;
    }

    static void write(EnvelopeResponse envelope, long offset) {
        byte[] data = ByteBuffer.allocate(Long.BYTES).putLong(offset).array();
        envelope.unknownTaggedFields(List.of(PrivateTag.COMMITTED_OFFSET.field(data)));
    }

    /// Returns the offset, or [#UNKNOWN] if the controller reports none, as Kafka's does.
    static long read(EnvelopeResponse envelope) {
        byte[] data = PrivateTag.COMMITTED_OFFSET.find(envelope.unknownTaggedFields());
        return data == null || data.length < Long.BYTES ? UNKNOWN : ByteBuffer.wrap(data).getLong();
    }
}
