package dev.odradek.broker.simulation.node;

import dev.odradek.base.net.PeerConnection;
import dev.odradek.base.net.PeerEvents;
import dev.odradek.base.net.Peers;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.net.NodeNetwork;
import dev.odradek.broker.net.listener.ConnectionLimits;
import dev.odradek.broker.net.listener.ListenerBinding;
import dev.odradek.sim.SimAcceptor;
import dev.odradek.sim.SimMachine;
import dev.odradek.sim.SimProcess;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/// A node's listeners on a simulated machine. Each connection runs the production request pipeline.
final class SimNodeNetwork implements NodeNetwork {
    private static final int LOOPS = 2;
    private static final InetAddress CLIENT = InetAddress.ofLiteral("10.0.0.1");

    private final SimMachine machine;
    private final Function<ListenerRole, FrameFilter> filters;
    private final List<ListenerBinding> listeners;
    private final SimConnection.Shared shared;
    private final List<TaskQueue> loops = new ArrayList<>();
    private final Peers peers;
    private final Set<ListenerRole> served = EnumSet.noneOf(ListenerRole.class);
    private final List<SimConnection> connections = new ArrayList<>();
    private int loopsAssigned;
    private int connectionsAccepted;

    private SimNodeNetwork(
            SimMachine machine,
            Function<ListenerRole, FrameFilter> filters,
            List<ListenerBinding> listeners,
            SimConnection.Shared shared) {
        this.machine = machine;
        this.filters = filters;
        this.listeners = listeners;
        this.shared = shared;
        SimProcess process = machine.process();
        for (int i = 0; i < LOOPS; i++) {
            loops.add(process.loop(machine + "-loop-" + i));
        }
        this.peers = machine.host().peers(process, List.copyOf(loops));
        for (ListenerBinding listener : listeners) {
            machine.host().listen(process, listener.port(), new Acceptor(listener));
        }
    }

    /// Binds the listeners of the process that runs on `machine`.
    ///
    /// @param filters creates the filter of each connection
    static Opener on(
            SimMachine machine,
            RequestMemory memory,
            SimZeroCopy zeroCopy,
            Function<ListenerRole, FrameFilter> filters) {
        return (_, _, listeners, dispatcher, coldReads, clock) ->
                new SimNodeNetwork(
                        machine,
                        filters,
                        listeners,
                        new SimConnection.Shared(dispatcher, coldReads, memory, zeroCopy, clock));
    }

    private final class Acceptor implements SimAcceptor {
        private final ListenerBinding listener;

        Acceptor(ListenerBinding listener) {
            this.listener = listener;
        }

        @Override
        public TaskQueue loop() {
            return loops.get(loopsAssigned++ % LOOPS);
        }

        @Override
        public PeerEvents accept(PeerConnection connection) {
            var state =
                    new ConnectionState(
                            machine + "-" + connectionsAccepted++,
                            listener.name(),
                            listener.role(),
                            CLIENT,
                            loops.stream().filter(TaskQueue::isOwner).findFirst().orElseThrow());
            var accepted =
                    new SimConnection(connection, state, filters.apply(listener.role()), shared);
            connections.removeIf(each -> !each.isOpen());
            connections.add(accepted);
            if (served.contains(listener.role())) {
                accepted.serve();
            }
            return accepted;
        }
    }

    @Override
    public int port(String listener) {
        return binding(listener).port();
    }

    private ListenerBinding binding(String listener) {
        for (ListenerBinding each : listeners) {
            if (each.name().equals(listener)) {
                return each;
            }
        }
        throw new IllegalArgumentException("Unknown listener " + listener);
    }

    @Override
    public void serve(ListenerRole role) {
        served.add(role);
        for (SimConnection each : connections) {
            if (each.role() == role) {
                each.loop().execute(each::serve);
            }
        }
    }

    @Override
    public void serve(String listener) {
        // A simulated node has one listener for each role.
        serve(binding(listener).role());
    }

    @Override
    public void suspend(ListenerRole role) {
        // Simulated clients time out on their own.
    }

    @Override
    public int connectionCount() {
        return connections.size();
    }

    @Override
    public void slowRequestThresholdMs(long ms) {
        // The simulation measures latencies itself.
    }

    @Override
    public void rejectConnections(ListenerRole role) {
        // Simulated clients time out on their own.
    }

    @Override
    public void limits(ConnectionLimits changed) {
        // There are too few simulated clients to reach a limit.
    }

    @Override
    public Peers peers() {
        return peers;
    }

    @Override
    public void close() {
        close(0);
    }

    @Override
    public void close(long graceMs) {
        listeners.forEach(listener -> machine.host().unlisten(listener.port()));
        connections.forEach(each -> each.loop().execute(each::shutDown));
        loops.forEach(TaskQueue::close);
    }
}
