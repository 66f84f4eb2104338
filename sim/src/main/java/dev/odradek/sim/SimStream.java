package dev.odradek.sim;

import dev.odradek.base.net.PeerEvents.DisconnectCause;
import java.util.ArrayDeque;
import java.util.List;

/// The packets in flight in one direction of a connection. They arrive in order, but the stream can
/// end at any point.
final class SimStream {
    /// A packet in flight.
    sealed interface Packet {
        /// The client requests a connection.
        record Connect() implements Packet {}

        /// The server accepts the connection.
        record Accept() implements Packet {}

        /// @param pages the parts of `bytes` that can change until the frame is read
        record Frame(byte[] bytes, List<SharedPages> pages) implements Packet {}

        record End(DisconnectCause cause) implements Packet {}
    }

    private record InFlightPacket(Packet packet, long arrivalNanos) {}

    private final SimNetwork network;
    private final SimLink link;
    private final SimSocket target;
    private final ArrayDeque<InFlightPacket> inFlight = new ArrayDeque<>();
    private boolean cut;

    SimStream(SimNetwork network, SimLink link, SimSocket target) {
        this.network = network;
        this.link = link;
        this.target = target;
    }

    boolean isBlocked() {
        return link.isBlocked();
    }

    void send(Packet packet) {
        if (cut) {
            return;
        }
        long arrival = network.clock().nanoTime() + link.quality.drawDelayNanos(network.random());
        inFlight.add(new InFlightPacket(packet, arrival));
        if (inFlight.size() == 1) {
            awaitNext();
        }
    }

    /// Delivers all packets in flight, then notifies the other end of the close.
    void finish(DisconnectCause cause) {
        send(new Packet.End(cause));
        cut = true;
    }

    /// Aborts the connection: a random prefix of the packets in flight arrives, then the other end
    /// is notified.
    void abort(DisconnectCause cause) {
        int delivered = inFlight.isEmpty() ? 0 : network.random().nextInt(inFlight.size() + 1);
        // The arrival of the first packet is already scheduled, so it is always delivered.
        while (inFlight.size() > Math.max(1, delivered)) {
            inFlight.removeLast();
        }
        finish(cause);
    }

    /// Drops all current and future packets without notifying the other end.
    void silence() {
        cut = true;
        inFlight.clear();
    }

    void retransmit() {
        if (!inFlight.isEmpty()) {
            network.at(
                    network.clock().nanoTime() + link.quality.drawDelayNanos(network.random()),
                    this::arrive);
        }
    }

    private void awaitNext() {
        network.at(
                Math.max(network.clock().nanoTime(), inFlight.element().arrivalNanos),
                this::arrive);
    }

    private void arrive() {
        if (inFlight.isEmpty()) {
            return;
        }
        if (link.isBlocked()) {
            link.stall(this);
            return;
        }
        Packet packet = inFlight.remove().packet;
        if (!inFlight.isEmpty()) {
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
