package dev.odradek.broker.mirror.copy;

import dev.odradek.wire.ErrorCode;
import io.netty.buffer.ByteBuf;

/// One partition of a fetch response.
///
/// @param records valid only during the callback
/// @param isFirst whether it was first in the request. Only then is it exempt from the size limits,
///   so that an empty result means something
/// @param sentMs the wall-clock time of the request
record Fetched(
        ErrorCode error,
        long logStart,
        long highWatermark,
        ByteBuf records,
        boolean isFirst,
        long sentMs) {}
