package dev.odradek.broker.simulation.client;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.broker.peer.VersionCap;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimMachine;
import dev.odradek.sim.SimProcess;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The part that all Kafka clients have in common: broker connections and cached cluster metadata.
public final class ClusterClient {
    public static final long BACKOFF_MS = 100;
    private static final int REQUEST_TIMEOUT_MS = 5_000;

    private final SimMachine machine;
    private final TaskQueue loop;
    private final PeerChannels channels;
    private final List<PeerAddress> bootstrap;
    private final SplittableRandom random;
    private final VersionCap cap;
    private final List<Connections> allConnections = new ArrayList<>();
    private final Connections connections = newConnections();
    private final Map<Integer, PeerAddress> brokers = new TreeMap<>();
    private final Map<TopicPartition, Leader> leaders = new TreeMap<>();
    private final Map<String, Uuid> topicIds = new TreeMap<>();
    private LongSupplier timestamps = () -> SimClock.WALL_START_MS;
    private boolean refreshing;

    /// The last known leader of a partition.
    public record Leader(PeerAddress address, int epoch) {}

    /// At most one connection to each broker. A request is sent at once, but the broker starts it
    /// only after the earlier ones of its connection.
    public final class Connections {
        private final Map<PeerAddress, PeerChannel> opened = new LinkedHashMap<>();

        private Connections() {}

        public <Q extends Message, R extends Message> void send(
                PeerAddress to,
                Api<Q, R> api,
                PeerChannel.RequestBuilder<Q> request,
                Consumer<PeerOutcome<R>> onDone) {
            opened.computeIfAbsent(to, address -> channels.open("client", address, loop, cap))
                    .send(api, request, REQUEST_TIMEOUT_MS, onDone);
        }

        /// Updates the client's metadata from a broker.
        void refresh(PeerAddress from, Runnable onDone) {
            send(
                    from,
                    Apis.METADATA,
                    _ -> new MetadataRequest().topics(null).allowAutoTopicCreation(false),
                    outcome -> {
                        onDone.run();
                        if (outcome instanceof PeerOutcome.Responded<MetadataResponse> responded) {
                            updateMetadata(responded.response());
                        }
                    });
        }

        private void close() {
            opened.values().forEach(PeerChannel::close);
            opened.clear();
        }
    }

    /// @param cap the highest API versions that the client supports
    public ClusterClient(
            SimMachine machine,
            List<PeerAddress> bootstrap,
            SplittableRandom random,
            VersionCap cap) {
        SimProcess process = machine.start();
        this.machine = machine;
        this.loop = process.queue("client", Integer.MAX_VALUE);
        this.channels =
                new PeerChannels(machine.host().peers(process, List.of(loop)), machine.clock(), 0);
        this.bootstrap = List.copyOf(bootstrap);
        this.random = random;
        this.cap = cap;
    }

    public SimMachine machine() {
        return machine;
    }

    public TaskQueue loop() {
        return loop;
    }

    /// Sets the source of record timestamps. By default, all records have the same one.
    public void timestamps(LongSupplier source) {
        timestamps = source;
    }

    /// Returns the timestamp of the next batch.
    public long timestampMs() {
        return timestamps.getAsLong();
    }

    /// Returns a random bootstrap broker.
    public PeerAddress anyBroker() {
        return bootstrap.get(random.nextInt(bootstrap.size()));
    }

    public @Nullable Leader leader(TopicPartition partition) {
        return leaders.get(partition);
    }

    public Uuid topicId(String topic) {
        return topicIds.getOrDefault(topic, Uuid.ZERO);
    }

    /// Returns the connections that [#send] uses.
    Connections connections() {
        return connections;
    }

    /// Returns further connections, for requests that must not wait behind the others.
    public Connections newConnections() {
        var added = new Connections();
        allConnections.add(added);
        return added;
    }

    public <Q extends Message, R extends Message> void send(
            PeerAddress to,
            Api<Q, R> api,
            PeerChannel.RequestBuilder<Q> request,
            Consumer<PeerOutcome<R>> onDone) {
        connections.send(to, api, request, onDone);
    }

    /// Returns true at random, once in `times` calls.
    boolean onceIn(int times) {
        return random.nextInt(times) == 0;
    }

    /// Closes all connections. Later requests open new ones.
    public void disconnect() {
        allConnections.forEach(Connections::close);
    }

    /// Requests metadata from a random broker, unless a request is already in flight.
    public void refresh() {
        if (refreshing) {
            return;
        }
        refreshing = true;
        connections.refresh(anyBroker(), () -> refreshing = false);
    }

    private void updateMetadata(MetadataResponse response) {
        for (var broker : response.brokers()) {
            brokers.put(broker.nodeId(), new PeerAddress(broker.host(), broker.port()));
        }
        for (var topic : response.topics()) {
            String name = topic.name();
            if (topic.errorCode() != ErrorCode.NONE.code() || name == null) {
                continue;
            }
            if (!topic.topicId().equals(topicIds.put(name, topic.topicId()))) {
                // The leader epochs of a recreated topic start again.
                leaders.keySet().removeIf(partition -> partition.topic().equals(name));
            }
            for (var partition : topic.partitions()) {
                var key = new TopicPartition(name, partition.partitionIndex());
                PeerAddress address = brokers.get(partition.leaderId());
                Leader known = leaders.get(key);
                if (address != null && (known == null || known.epoch <= partition.leaderEpoch())) {
                    leaders.put(key, new Leader(address, partition.leaderEpoch()));
                }
            }
        }
    }
}
