package dev.odradek.sim;

import dev.odradek.sim.SimStream.Packet;
import java.util.HexFormat;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// A set of hosts with a link in each direction between any two. Connections behave like TCP: data
/// arrives in order or not at all, and a closed connection may go unnoticed.
///
/// ```
/// process killed, host runs    connections reset, new ones refused
/// host without power           silence; new connections time out; reset once it runs again
/// link blocked                 silence; sent data arrives when the link is unblocked
/// process paused               the OS accepts connections and buffers frames for it
/// ```
///
/// All randomness comes from the given generator.
public final class SimNetwork {
    private static final long CONNECT_TIMEOUT_NANOS = 10_000_000_000L;

    private final SimTasks tasks;
    private final RandomGenerator random;
    private final TreeMap<String, SimHost> hosts = new TreeMap<>();
    private final TreeMap<String, SimLink> links = new TreeMap<>();
    private LinkQuality quality = LinkQuality.GOOD;
    private @Nullable Consumer<String> trace;
    private long traceHash = 1;

    public SimNetwork(SimTasks tasks, RandomGenerator random) {
        this.tasks = tasks;
        this.random = random;
    }

    /// Returns the host with the given name, creating it if necessary.
    public SimHost host(String name) {
        return hosts.computeIfAbsent(name, _ -> new SimHost(this, name));
    }

    /// Sets the quality of all links.
    public void quality(LinkQuality quality) {
        this.quality = quality;
        links.values().forEach(link -> link.quality = quality);
    }

    /// Sets the quality of one direction.
    public void quality(SimHost from, SimHost to, LinkQuality quality) {
        link(from, to).quality = quality;
    }

    /// Blocks all traffic in one direction.
    public void block(SimHost from, SimHost to) {
        link(from, to).block();
    }

    public void unblock(SimHost from, SimHost to) {
        link(from, to).unblock();
    }

    /// Unblocks all links.
    public void unblockAll() {
        links.values().forEach(SimLink::unblock);
    }

    /// Returns a hash of the time, destination and content of all delivered packets.
    public long traceHash() {
        return traceHash;
    }

    /// Sets the listener that receives a line for each delivered packet.
    public void trace(Consumer<String> lines) {
        trace = lines;
    }

    // --- Internal methods for hosts, sockets and streams -----------------------------------------

    SimStream stream(SimHost from, SimHost to, SimSocket target) {
        return new SimStream(this, link(from, to), target);
    }

    private SimLink link(SimHost from, SimHost to) {
        return links.computeIfAbsent(from + " " + to, _ -> new SimLink(quality));
    }

    void awaitConnection(SimSocket client) {
        at(clock().nanoTime() + CONNECT_TIMEOUT_NANOS, client::onConnectTimeout);
    }

    void at(long nanos, Runnable event) {
        tasks.at(nanos, event);
    }

    void trace(SimSocket target, Packet packet) {
        long content =
                switch (packet) {
                    case Packet.Connect _ -> 1;
                    case Packet.Accept _ -> 2;
                    case Packet.End end -> 3 + end.cause().ordinal();
                    case Packet.Frame frame -> {
                        var crc = new CRC32C();
                        crc.update(frame.bytes());
                        yield crc.getValue();
                    }
                };
        traceHash = (traceHash * 31 + clock().nanoTime()) * 31 + content;
        traceHash = traceHash * 31 + target.host().name().hashCode();
        if (trace != null) {
            trace.accept(
                    "%d us: %s gets %s from %s"
                            .formatted(
                                    clock().nanoTime() / 1000,
                                    target.host(),
                                    text(packet),
                                    target.peerHost()));
        }
    }

    private static String text(Packet packet) {
        return packet instanceof Packet.Frame frame
                ? frame.bytes().length + " bytes, " + HexFormat.of().formatHex(frame.bytes(), 0, 4)
                : packet.toString();
    }

    SimClock clock() {
        return tasks.clock();
    }

    RandomGenerator random() {
        return random;
    }
}
