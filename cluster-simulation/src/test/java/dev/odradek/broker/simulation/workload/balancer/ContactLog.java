package dev.odradek.broker.simulation.workload.balancer;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.broker.simulation.node.FrameFilter;
import dev.odradek.sim.SimClock;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.RequestFrames;
import dev.odradek.wire.ResponseFrames;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import dev.odradek.wire.message.BrokerHeartbeatResponse;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.RequestHeader;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// Records from the network when controllers received requests from brokers, and when followers
/// fetched from leaders.
final class ContactLog {
    /// A replication partner may report a silence of a second. The rest allows for the time that a
    /// frame spends on a good link.
    private static final long OVERDUE_MS = 900;

    private final SimClock clock;
    private final Map<Link, List<Contact>> contacts = new HashMap<>();
    private final Map<Link, Fetches> fetches = new HashMap<>();
    private final Map<Integer, Long> wantedFenceMs = new HashMap<>();

    private record Link(int sender, int receiver) {}

    /// A request that a controller has served successfully.
    private record Contact(boolean isHeartbeat, long arrivedMs, long servedMs) {}

    private static final class Fetches {
        long lastMs;
        long overdueUntilMs = Long.MIN_VALUE;
    }

    ContactLog(SimClock clock) {
        this.clock = clock;
    }

    /// Returns the observer of a new connection to a node.
    FrameFilter observer(int nodeId, ListenerRole role) {
        return new Observer(nodeId, role == ListenerRole.CONTROLLER);
    }

    /// Returns the arrival of the last heartbeat that a controller had served by `timeMs`, or 0.
    long lastHeartbeatMs(int brokerId, int controllerId, long timeMs) {
        return lastMs(new Link(brokerId, controllerId), timeMs, Contact::isHeartbeat);
    }

    /// Like [#lastHeartbeatMs], but metadata fetches count too.
    long lastContactMs(int brokerId, int controllerId, long timeMs) {
        return lastMs(new Link(brokerId, controllerId), timeMs, _ -> true);
    }

    private long lastMs(Link link, long timeMs, Predicate<Contact> counts) {
        return contacts.getOrDefault(link, List.of()).stream()
                .filter(contact -> contact.servedMs() < timeMs && counts.test(contact))
                .mapToLong(Contact::arrivedMs)
                .max()
                .orElse(0);
    }

    /// Whether the next fetch of a follower has been overdue at some time since `sinceMs`.
    boolean wasOverdue(int followerId, int leaderId, long sinceMs) {
        Fetches known = fetches.get(new Link(followerId, leaderId));
        return known == null
                || known.overdueUntilMs >= sinceMs
                || clock.monotonicMs() - known.lastMs >= OVERDUE_MS;
    }

    /// Whether a broker has requested to be fenced at or after a time.
    boolean hasWantedFence(int brokerId, long sinceMs) {
        return wantedFenceMs.getOrDefault(brokerId, Long.MIN_VALUE) >= sinceMs;
    }

    /// @return the ID of the sender
    private int onHeartbeat(BrokerHeartbeatRequest request) {
        if (request.wantFence() || request.wantShutDown()) {
            wantedFenceMs.put(request.brokerId(), clock.monotonicMs());
        }
        return request.brokerId();
    }

    private void onReplicaFetch(Link link) {
        Fetches known = fetches.computeIfAbsent(link, _ -> new Fetches());
        long nowMs = clock.monotonicMs();
        if (nowMs - known.lastMs >= OVERDUE_MS) {
            known.overdueUntilMs = nowMs;
        }
        known.lastMs = nowMs;
    }

    private final class Observer implements FrameFilter {
        private final int nodeId;
        private final boolean isController;
        private final Map<Integer, Pending> pending = new HashMap<>();

        private record Pending(Api<?, ?> api, short version, int senderId, long arrivedMs) {}

        Observer(int nodeId, boolean isController) {
            this.nodeId = nodeId;
            this.isController = isController;
        }

        @Override
        public void onRequest(ByteBuf frame) {
            short key = frame.getShort(frame.readerIndex());
            boolean isFetch = key == ApiKey.FETCH.id();
            if (!isFetch && key != ApiKey.BROKER_HEARTBEAT.id()) {
                return;
            }
            ByteBuf bytes = frame.duplicate();
            var reader = new MessageReader(bytes);
            RequestHeader header = RequestFrames.readHeader(bytes, reader);
            short version = header.requestApiVersion();
            int senderId =
                    isFetch
                            ? replicaId(Apis.FETCH.readRequest(reader, version))
                            : onHeartbeat(Apis.BROKER_HEARTBEAT.readRequest(reader, version));
            if (isController) {
                Api<?, ?> api = isFetch ? Apis.FETCH : Apis.BROKER_HEARTBEAT;
                pending.put(
                        header.correlationId(),
                        new Pending(api, version, senderId, clock.monotonicMs()));
            } else if (senderId >= 0 && !isLatencyProbe(header)) {
                onReplicaFetch(new Link(senderId, nodeId));
            }
        }

        @Override
        public ByteBuf onResponse(ByteBuf frame) {
            Pending request = pending.remove(frame.getInt(frame.readerIndex()));
            if (request != null) {
                var reader = new MessageReader(frame.duplicate());
                ResponseFrames.readHeader(reader, request.api(), request.version());
                Message response = request.api().readResponse(reader, request.version());
                if (isSuccess(response)) {
                    contacts.computeIfAbsent(
                                    new Link(request.senderId(), nodeId), _ -> new ArrayList<>())
                            .add(
                                    new Contact(
                                            response instanceof BrokerHeartbeatResponse,
                                            request.arrivedMs(),
                                            clock.monotonicMs()));
                }
            }
            return frame;
        }

        /// Version 15 has moved the field.
        private static int replicaId(FetchRequest request) {
            return Math.max(request.replicaId(), request.replicaState().replicaId());
        }

        private static boolean isLatencyProbe(RequestHeader header) {
            return requireNonNull(header.clientId()).contains(ChannelNames.LATENCY_PROBE);
        }

        private static boolean isSuccess(Message response) {
            return switch (response) {
                case BrokerHeartbeatResponse heartbeat -> heartbeat.errorCode() == 0;
                case FetchResponse fetch ->
                        fetch.errorCode() == 0
                                && fetch.responses().getFirst().partitions().getFirst().errorCode()
                                        == 0;
                default -> false;
            };
        }
    }
}
