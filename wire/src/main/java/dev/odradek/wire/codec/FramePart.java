package dev.odradek.wire.codec;

import io.netty.buffer.ByteBuf;

/// A section of a completed frame. The parts, in order, make up the frame.
public sealed interface FramePart {

    /// Bytes in memory.
    ///
    /// @param buffer holds the section as its readable bytes; carries one reference, which the
    ///   receiver of the part must release
    record Bytes(ByteBuf buffer) implements FramePart {}

    /// Records that the writer references instead of copying them into its buffer.
    ///
    /// @param records the value of the message's records field
    record Records(RecordBytes records) implements FramePart {}
}
