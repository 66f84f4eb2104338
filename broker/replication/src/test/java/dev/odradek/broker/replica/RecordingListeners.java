package dev.odradek.broker.replica;

import dev.odradek.broker.dispatch.ListenerControl;
import dev.odradek.broker.dispatch.ListenerRole;

/// Records whether a broker accepts connections.
final class RecordingListeners implements ListenerControl {
    boolean acceptsClients;

    @Override
    public int port(String listener) {
        return 1;
    }

    @Override
    public void serve(ListenerRole role) {
        acceptsClients = true;
    }

    @Override
    public void serve(String listener) {}

    @Override
    public void rejectConnections(ListenerRole role) {}

    @Override
    public void suspend(ListenerRole role) {
        acceptsClients = false;
    }

    @Override
    public int connectionCount() {
        return 0;
    }
}
