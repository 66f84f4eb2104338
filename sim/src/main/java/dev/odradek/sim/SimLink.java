package dev.odradek.sim;

import java.util.ArrayList;
import java.util.List;

/// One direction between two hosts.
final class SimLink {
    LinkQuality quality;
    private boolean blocked;
    // Streams whose next frame was due while the link was blocked, in that order.
    private final List<SimStream> stalled = new ArrayList<>();

    SimLink(LinkQuality quality) {
        this.quality = quality;
    }

    boolean isBlocked() {
        return blocked;
    }

    void block() {
        blocked = true;
    }

    /// Unblocks the link. Each stalled stream retransmits after its own delay.
    void unblock() {
        blocked = false;
        List<SimStream> again = List.copyOf(stalled);
        stalled.clear();
        again.forEach(SimStream::retransmit);
    }

    void stall(SimStream stream) {
        stalled.add(stream);
    }
}
