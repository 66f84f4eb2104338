package dev.odradek.raft.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.raft.core.QuorumConfig;
import dev.odradek.raft.core.QuorumConfigs;
import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.core.ReplicaKey;
import dev.odradek.raft.core.VoterNode;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.raft.store.MetadataStore;
import dev.odradek.raft.store.PartitionMetadataLog;
import dev.odradek.raft.store.SnapshotFiles;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.ConfigRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A quorum of production replicas on simulated disks and virtual time, connected by a
/// [QuorumNetwork].
final class QuorumCluster {
    static final Path LOG_DIR = Path.of("/metadata");

    private static final int FIRST_PORT = 9_000;

    final SimClock clock = new SimClock();
    final SimTasks tasks;
    final QuorumNetwork network;
    final TreeMap<Integer, Node> nodes = new TreeMap<>();
    private final RandomGenerator random;
    private long retentionBytes = -1;
    private boolean fastFailover;
    private int valueCount;

    QuorumCluster(long seed) {
        this.random = new SplittableRandom(seed);
        this.tasks = new SimTasks(clock, new SplittableRandom(random.nextLong()));
        this.network = new QuorumNetwork(this);
    }

    /// Formats and starts a cluster of dynamic voters 1 to `size`.
    static QuorumCluster ofVoters(int size, long seed) {
        return ofVoters(size, seed, -1);
    }

    /// Like [#ofVoters(int, long)], with a retention limit.
    ///
    /// @param retentionBytes `metadata.max.retention.bytes`, negative for no limit
    static QuorumCluster ofVoters(int size, long seed, long retentionBytes) {
        var cluster = new QuorumCluster(seed);
        cluster.retentionBytes = retentionBytes;
        var voters = new ArrayList<VoterNode>();
        for (int id = 1; id <= size; id++) {
            voters.add(cluster.add(id, true).description());
        }
        cluster.nodes.values().forEach(node -> node.format((short) 1, new VoterSet(voters)));
        cluster.nodes.values().forEach(Node::start);
        return cluster;
    }

    /// Starts a cluster of static voters 1 to `size`, as configured by `controller.quorum.voters`.
    static QuorumCluster ofStaticVoters(int size, long seed) {
        var cluster = new QuorumCluster(seed);
        for (int id = 1; id <= size; id++) {
            cluster.add(id, true).staticVoters = staticVoters(size);
        }
        cluster.nodes.values().forEach(Node::start);
        return cluster;
    }

    /// Returns `controller.quorum.voters` for the voters 1 to `size`.
    static VoterSet staticVoters(int size) {
        var voters = new ArrayList<VoterNode>();
        for (int id = 1; id <= size; id++) {
            voters.add(VoterNode.ofStatic(id, endpoint(id)));
        }
        return new VoterSet(voters);
    }

    /// Adds a node without formatting or starting it.
    Node add(int id, boolean mayBecomeVoter) {
        var node = new Node(id, mayBecomeVoter);
        nodes.put(id, node);
        return node;
    }

    /// Applies to the running nodes, and to those that start later.
    void enableFastFailover() {
        fastFailover = true;
        nodes.values().stream()
                .filter(Node::isUp)
                .forEach(node -> node.quorum().setFastFailover(true));
    }

    static QuorumEndpoint endpoint(int id) {
        return new QuorumEndpoint("CONTROLLER", "127.0.0.1", FIRST_PORT + id);
    }

    Node node(int id) {
        Node node = nodes.get(id);
        assertThat(node).isNotNull();
        return java.util.Objects.requireNonNull(node);
    }

    @Nullable Node listeningAt(QuorumEndpoint endpoint) {
        for (Node node : nodes.values()) {
            if (node.endpoint.port() == endpoint.port()) {
                return node;
            }
        }
        return null;
    }

    /// Returns the leader with the highest epoch, or null if there is none.
    @Nullable Node leader() {
        Node newest = null;
        for (Node node : nodes.values()) {
            if (node.leads()
                    && (newest == null
                            || node.quorum().leader().epoch() > newest.quorum().leader().epoch())) {
                newest = node;
            }
        }
        return newest;
    }

    Node awaitLeader(long withinMs) {
        assertThat(tasks.runUntil(() -> leader() != null, withinMs))
                .as("a leader within %s ms", withinMs)
                .isTrue();
        return java.util.Objects.requireNonNull(leader());
    }

    /// Appends one record on the leader and waits until it is committed there.
    void commitOne(long withinMs) {
        long start = clock.monotonicMs();
        Node leader = awaitLeader(withinMs);
        int epoch = leader.quorum().leader().epoch();
        assertThat(tasks.runUntil(() -> leader.recorder.leader.isLeader(leader.id), withinMs))
                .isTrue();
        long offset = leader.quorum().append(epoch, List.of(TestQuorum.config(nextValue(), "v")));
        assertThat(
                        tasks.runUntil(
                                () -> leader.recorder.nextOffset > offset,
                                withinMs - (clock.monotonicMs() - start)))
                .as("offset %s is committed", offset)
                .isTrue();
    }

    String nextValue() {
        return "v" + ++valueCount;
    }

    /// Waits until the listeners of all running nodes have received the same records.
    void converge(long withinMs) {
        assertThat(tasks.runUntil(this::haveConverged, withinMs))
                .as("all nodes have the same records")
                .isTrue();
    }

    private boolean haveConverged() {
        List<String> first = null;
        for (Node node : nodes.values()) {
            if (node.isUp()) {
                List<String> names = node.names();
                if (names.isEmpty() || (first != null && !names.equals(first))) {
                    return false;
                }
                first = names;
            }
        }
        return true;
    }

    /// A node that can be restarted.
    final class Node {
        final int id;
        final boolean mayBecomeVoter;
        final TestQuorum.Recorder recorder = new TestQuorum.Recorder();
        final List<Throwable> failures = new ArrayList<>();
        final SimDisk disk;
        QuorumEndpoint endpoint;
        @Nullable QuorumEndpoint advertised;
        Uuid directoryId;
        VoterSet staticVoters = VoterSet.EMPTY;
        List<QuorumEndpoint> bootstrapServers = List.of();
        boolean autoJoin;
        int incarnation;
        private @Nullable MetadataQuorum quorum;

        Node(int id, boolean mayBecomeVoter) {
            this.id = id;
            this.mayBecomeVoter = mayBecomeVoter;
            this.endpoint = endpoint(id);
            this.directoryId = new Uuid(7, id);
            this.disk =
                    new SimDisk(
                            new SplittableRandom(random.nextLong()),
                            clock,
                            MetadataOrder.JOURNALLED);
        }

        QuorumCluster cluster() {
            return QuorumCluster.this;
        }

        ReplicaKey key() {
            return new ReplicaKey(id, directoryId);
        }

        VoterNode description() {
            return new VoterNode(
                    key(),
                    List.of(advertised == null ? endpoint : advertised),
                    (short) 0,
                    (short) 1);
        }

        boolean isUp() {
            return quorum != null;
        }

        boolean leads() {
            return isUp() && quorum().leader().isLeader(id);
        }

        MetadataQuorum quorum() {
            return java.util.Objects.requireNonNull(quorum, "node is not running");
        }

        /// Returns the names of the config records that the listener received, in order.
        List<String> names() {
            var names = new ArrayList<String>();
            for (VersionedRecord record : recorder.records) {
                names.add(((ConfigRecord) record.message()).name());
            }
            return names;
        }

        void format(short kraftVersion, VoterSet voters) {
            try {
                new SnapshotFiles(
                                disk.mount(), LOG_DIR.resolve(PartitionMetadataLog.DIRECTORY_NAME))
                        .writeBootstrap(kraftVersion, voters, clock.wallMs());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private QuorumConfig core() {
            QuorumConfig defaults = QuorumConfigs.defaults(description(), mayBecomeVoter);
            return new QuorumConfig(
                    description(),
                    mayBecomeVoter,
                    bootstrapServers,
                    autoJoin,
                    defaults.electionTimeoutMs(),
                    defaults.fetchTimeoutMs(),
                    defaults.electionBackoffMsMax(),
                    defaults.requestTimeoutMs(),
                    defaults.retryBackoffMs(),
                    defaults.fetchBytesMax(),
                    defaults.fetchSnapshotBytesMax());
        }

        void start() {
            int mine = ++incarnation;
            var ownTasks = new KillableTasks(tasks, () -> incarnation == mine, this::kill);
            Disk mount = disk.mount();
            try {
                mount.createDirectories(LOG_DIR);
                MetadataStore store = TestQuorum.openStore(mount, clock, LOG_DIR, 1024 * 1024);
                var started =
                        new MetadataQuorum(
                                new MetadataQuorumConfig(
                                        TestQuorum.CLUSTER_ID,
                                        core(),
                                        staticVoters,
                                        retentionBytes,
                                        -1),
                                clock,
                                ownTasks,
                                store,
                                network.of(this),
                                new SplittableRandom(random.nextLong()),
                                failures::add);
                recorder.clear();
                started.setFastFailover(fastFailover);
                started.register(recorder);
                started.start();
                quorum = started;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /// Kills the process between two tasks. The page cache survives.
        void kill() {
            incarnation++;
            quorum = null;
            disk.kill();
            network.reset(this);
        }

        /// Like [#kill], but unflushed data may be lost.
        void cutPower() {
            kill();
            disk.cutPower();
        }

        /// Shuts the node down gracefully.
        void stop() {
            MetadataQuorum stopping = quorum();
            var resigned = stopping.resignGracefully();
            assertThat(tasks.runUntil(resigned::isDone, 2_000)).isTrue();
            try {
                stopping.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            quorum = null;
            incarnation++;
            network.reset(this);
        }
    }
}
