package dev.odradek.sim;

import dev.odradek.base.net.PeerEvents.DisconnectCause;
import java.util.ArrayDeque;

/// What one side of a connection has sent and the other has not got yet: arrives in order, or ends
/// at any point.
final class SimStream {
    /// Something on its way.
    sealed interface Packet {
        /// The client asks for a connection.
        record Hello() implements Packet {}

        /// The server took it.
        record Welcome() implements Packet {}

        record Frame(byte[] bytes) implements Packet {}

        record End(DisconnectCause how) implements Packet {}
    }

    private record Flight(Packet packet, long arrivalNanos) {}

    private final SimNetwork network;
    private final SimLink link;
    private final SimSocket target;
    private final ArrayDeque<Flight> flights = new ArrayDeque<>();
    private boolean cut;

    SimStream(SimNetwork network, SimLink link, SimSocket target) {
        this.network = network;
        this.link = link;
        this.target = target;
    }

    void send(Packet packet) {
        if (cut) {
            return;
        }
        long arrival = network.clock().nanoTime() + link.quality.drawDelayNanos(network.random());
        flights.add(new Flight(packet, arrival));
        if (flights.size() == 1) {
            awaitNext();
        }
    }

    /// All that was sent arrives, then the other side hears of the end.
    void finish(DisconnectCause how) {
        send(new Packet.End(how));
        cut = true;
    }

    /// The connection breaks: of what is on its way any number of the first frames get through,
    /// then the other side notices.
    void breakOff(DisconnectCause how) {
        int through = flights.isEmpty() ? 0 : network.random().nextInt(flights.size() + 1);
        // The first one's arrival is under way already; it may as well get there.
        while (flights.size() > Math.max(1, through)) {
            flights.removeLast();
        }
        finish(how);
    }

    /// Nothing more arrives, and nobody is told.
    void silence() {
        cut = true;
        flights.clear();
    }

    void sendAgain() {
        if (!flights.isEmpty()) {
            network.at(
                    network.clock().nanoTime() + link.quality.drawDelayNanos(network.random()),
                    this::arrive);
        }
    }

    private void awaitNext() {
        network.at(
                Math.max(network.clock().nanoTime(), flights.element().arrivalNanos), this::arrive);
    }

    private void arrive() {
        if (flights.isEmpty()) {
            return;
        }
        if (link.isBlocked()) {
            link.stall(this);
            return;
        }
        Packet packet = flights.remove().packet;
        if (!flights.isEmpty()) {
            awaitNext();
        }
        network.trace(target, packet);
        if (!cut && link.quality.resetProbability() > 0 && isReset(packet)) {
            target.reset();
        } else {
            target.receive(packet);
        }
    }

    private boolean isReset(Packet packet) {
        return packet instanceof Packet.Frame
                && network.random().nextDouble() < link.quality.resetProbability();
    }
}
