package dev.odradek.broker.simulation.node;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.pipeline.PendingResponse;
import dev.odradek.wire.codec.Message;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;

/// The frames of the started requests of one process, until nothing references them.
public final class RequestMemory {
    private final Clock clock;
    private final List<Frame> frames = new ArrayList<>();

    /// The frame of a request that has started.
    public final class Frame {
        private final PendingResponse owner;
        private final ByteBuf bytes;
        private final Message request;
        private final long startMs = clock.monotonicMs();

        private Frame(PendingResponse owner, ByteBuf bytes, Message request) {
            this.owner = owner;
            this.bytes = bytes;
            this.request = request;
        }

        public Message request() {
            return request;
        }

        public long heldMs() {
            return clock.monotonicMs() - startMs;
        }
    }

    RequestMemory(Clock clock) {
        this.clock = clock;
    }

    void hold(PendingResponse owner, ByteBuf bytes, Message request) {
        frames.removeIf(each -> each.bytes.refCnt() == 0);
        frames.add(new Frame(owner, bytes, request));
    }

    /// Returns the frames that their requests have not released.
    public List<Frame> held() {
        return frames.stream().filter(each -> each.owner.holdsFrame()).toList();
    }

    /// Whether anything still references a frame that its request has released.
    public boolean hasRetainedFrames() {
        return frames.stream()
                .anyMatch(each -> !each.owner.holdsFrame() && each.bytes.refCnt() > 0);
    }
}
