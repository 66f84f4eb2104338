package dev.odradek.broker.simulation;

import dev.odradek.base.time.Clock;
import dev.odradek.wire.codec.Message;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The request frames that one process holds. Frames are released as in production, so a handler
/// that reads one too late fails.
final class RequestMemory {
    private final Clock clock;
    private final Set<Frame> held = new LinkedHashSet<>();
    // Released by their requests while a write still had a reference.
    private final List<ByteBuf> retained = new ArrayList<>();

    /// The frame of a request that has started.
    final class Frame {
        private final ByteBuf bytes;
        private final long startMs = clock.monotonicMs();
        private @Nullable Message request;

        private Frame(ByteBuf bytes) {
            this.bytes = bytes;
        }

        void parsed(Message message) {
            request = message;
        }

        @Nullable Message request() {
            return request;
        }

        long heldMs() {
            return clock.monotonicMs() - startMs;
        }

        /// Releases the frame. Later calls do nothing.
        void release() {
            if (held.remove(this) && !bytes.release()) {
                retained.removeIf(each -> each.refCnt() == 0);
                retained.add(bytes);
            }
        }
    }

    RequestMemory(Clock clock) {
        this.clock = clock;
    }

    Frame hold(ByteBuf bytes) {
        var frame = new Frame(bytes);
        held.add(frame);
        return frame;
    }

    Iterable<Frame> held() {
        return held;
    }

    /// Whether anything still references a frame that its request has released.
    boolean hasRetainedFrames() {
        return retained.stream().anyMatch(each -> each.refCnt() > 0);
    }
}
