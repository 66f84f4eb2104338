package dev.odradek.broker.mirror.cluster;

import dev.odradek.base.net.PeerAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;

/// Records which addresses of a cluster have responded to their latest request.
final class BrokerReachability {
    private enum State {
        REACHABLE,
        UNTRIED,
        SILENT
    }

    private final Map<PeerAddress, State> states = new HashMap<>();

    void onResponse(PeerAddress broker) {
        states.put(broker, State.REACHABLE);
    }

    /// Records that a request has failed or is overdue.
    void onSilence(PeerAddress broker) {
        states.put(broker, State.SILENT);
    }

    boolean isReachable(PeerAddress broker) {
        return state(broker) == State.REACHABLE;
    }

    /// Orders the silent addresses after all others.
    Comparator<PeerAddress> silentLast() {
        return Comparator.comparing(broker -> state(broker) == State.SILENT);
    }

    /// Orders the reachable addresses first, and the silent ones last.
    Comparator<PeerAddress> reachableFirst() {
        return Comparator.comparing(this::state);
    }

    private State state(PeerAddress broker) {
        return states.getOrDefault(broker, State.UNTRIED);
    }
}
