package dev.odradek.raft.simulation;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.measure.Timer;
import dev.odradek.base.net.PeerConnection;
import dev.odradek.base.net.PeerEvents;
import dev.odradek.base.net.PeerEvents.DisconnectCause;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.log.LogEnvironment;
import dev.odradek.log.LogScheduler;
import dev.odradek.log.producer.ProducerSettings;
import dev.odradek.raft.core.QuorumConfigs;
import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.core.ReplicaKey;
import dev.odradek.raft.core.VoterNode;
import dev.odradek.raft.driver.MetadataQuorum;
import dev.odradek.raft.driver.MetadataQuorumConfig;
import dev.odradek.raft.store.DamagePolicy;
import dev.odradek.raft.store.MetadataStore;
import dev.odradek.raft.store.PartitionMetadataLog;
import dev.odradek.raft.store.QuorumStateFile;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.SimAcceptor;
import dev.odradek.sim.SimMachine;
import dev.odradek.sim.SimProcess;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.RequestFrames;
import dev.odradek.wire.ResponseFrames;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.RequestHeader;
import dev.odradek.wire.message.ResponseHeader;
import dev.odradek.wire.message.VoteRequest;
import dev.odradek.wire.message.VoteResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// One replica of the quorum on its own simulated machine, across restarts.
final class Replica {
    static final String LISTENER = "CONTROLLER";
    static final NamedInvariant VOTE_DURABLE = NamedInvariant.of("VoteDurableBeforeAnswer");

    private static final int PORT = 9093;
    private static final Path LOG_DIR = Path.of("/data");
    static final Path DIRECTORY = LOG_DIR.resolve(PartitionMetadataLog.DIRECTORY_NAME);
    private static final Path ELECTION = DIRECTORY.resolve(QuorumStateFile.NAME);
    private static final long SCRUB_INTERVAL_MS = 3_000;
    private static final int HANDLES = 50;

    final int id;
    final SimMachine machine;
    private final QuorumWorld world;
    private final boolean votes;
    private final Uuid directoryId;
    private final SplittableRandom random;

    // The state of the running process, or null if none is running.
    @Nullable MetadataQuorum quorum;
    @Nullable MetadataStore store;
    final StateMachine state;

    // The last values that the invariants observed.
    long highWatermark = -1;
    int epoch;

    Replica(QuorumWorld world, int id, boolean votes, SimMachine machine, SplittableRandom random) {
        this.world = world;
        this.id = id;
        this.votes = votes;
        this.machine = machine;
        this.random = random;
        this.directoryId = new Uuid(random.nextLong(), random.nextLong());
        this.state = new StateMachine(this, world.ledger);
    }

    static QuorumEndpoint endpoint(int id) {
        return new QuorumEndpoint(LISTENER, "node" + id, PORT);
    }

    void start() {
        quorum = null;
        store = null;
        highWatermark = -1;
        world.catchUps.onStart(this);
        SimProcess process = machine.start();
        process.queue("main", 1).execute(() -> boot(process));
    }

    private void boot(SimProcess process) {
        var local =
                new VoterNode(
                        new ReplicaKey(id, directoryId),
                        List.of(endpoint(id)),
                        (short) 0,
                        (short) 1);
        TaskQueue loop = process.queue("loop", Integer.MAX_VALUE);
        try {
            MetadataStore opened = open();
            var core = QuorumConfigs.defaults(local, votes);
            var started =
                    new MetadataQuorum(
                            new MetadataQuorumConfig(
                                    QuorumWorld.CLUSTER_ID,
                                    core,
                                    world.voters,
                                    world.retentionBytes,
                                    -1),
                            machine.clock(),
                            process,
                            opened,
                            new FramedPeers(
                                    machine.host().peers(process, List.of(loop)),
                                    core.requestTimeoutMs()),
                            random.split(),
                            this::failed);
            state.clear(started);
            started.register(state);
            machine.host().listen(process, PORT, new Server(loop, started));
            started.start();
            if (world.hasDamage) {
                started.scrub(SCRUB_INTERVAL_MS, 100_000_000);
            }
            store = opened;
            quorum = started;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private MetadataStore open() throws IOException {
        Disk disk = machine.disk().mount();
        disk.createDirectories(LOG_DIR);
        disk.syncDirectory(Objects.requireNonNull(LOG_DIR.getParent()));
        var environment =
                new LogEnvironment(
                        machine.clock(),
                        new HandleCache(disk, HANDLES),
                        new LogScheduler() {
                            @Override
                            public void run(Runnable task) {
                                task.run();
                            }

                            @Override
                            public void schedule(long delayMs, Runnable task) {}
                        },
                        random.split(),
                        ProducerSettings.defaults(),
                        new Timer(machine.clock()),
                        _ -> false);
        return MetadataStore.open(
                disk,
                DIRECTORY,
                PartitionMetadataLog.open(
                        environment,
                        LOG_DIR,
                        world.segmentBytes,
                        Long.MAX_VALUE / 2,
                        world.hasDamage
                                ? DamagePolicy.of(votes, world.voters.size())
                                : DamagePolicy.REFUSE));
    }

    private void failed(Throwable cause) {
        throw new IllegalStateException(this + " failed", cause);
    }

    boolean isRunning() {
        return machine.isRunning() && quorum != null;
    }

    void resignIfLeader() {
        if (isRunning() && state.leads()) {
            Objects.requireNonNull(quorum).resign(state.leadsInEpoch());
        }
    }

    boolean knowsLeader() {
        return quorum != null && quorum.leader().isKnown();
    }

    /// Handles requests from other replicas.
    private final class Server implements SimAcceptor {
        private final TaskQueue loop;
        private final MetadataQuorum quorum;

        Server(TaskQueue loop, MetadataQuorum quorum) {
            this.loop = loop;
            this.quorum = quorum;
        }

        @Override
        public TaskQueue loop() {
            return loop;
        }

        @Override
        public PeerEvents accept(PeerConnection connection) {
            return new PeerEvents() {
                @Override
                public void onOpen() {}

                @Override
                public void onFrame(ByteBuf frame) {
                    handleRequest(connection, frame);
                }

                @Override
                public void onClosed(DisconnectCause cause) {}
            };
        }

        private void handleRequest(PeerConnection connection, ByteBuf frame) {
            var reader = new MessageReader(frame);
            RequestHeader header = RequestFrames.readHeader(frame, reader);
            short version = header.requestApiVersion();
            var api = Apis.of(Objects.requireNonNull(ApiKey.of(header.requestApiKey())));
            Message request = api.readRequest(reader, version);
            QuorumApis.dispatch(
                    quorum,
                    request,
                    version,
                    response -> {
                        checkVote(request, response);
                        world.lateReads.send(
                                response,
                                Objects.requireNonNull(store),
                                loop,
                                () -> respond(connection, api, header, response));
                    });
        }

        private void respond(
                PeerConnection connection, Api<?, ?> api, RequestHeader header, Message response) {
            ByteBuf frame =
                    QuorumApis.join(
                            ResponseFrames.write(
                                    Unpooled.buffer(),
                                    api,
                                    header.requestApiVersion(),
                                    new ResponseHeader().correlationId(header.correlationId()),
                                    response));
            loop.execute(() -> connection.send(frame));
        }
    }

    /// Checks that a granted vote is durable before its response is sent.
    private void checkVote(Message request, Message response) {
        if (!(request instanceof VoteRequest voteRequest
                && response instanceof VoteResponse voteResponse
                && voteResponse.errorCode() == 0)) {
            return;
        }
        var candidate = voteRequest.topics().getFirst().partitions().getFirst();
        if (!voteResponse.topics().getFirst().partitions().getFirst().voteGranted()) {
            return;
        }
        world.damage.checkVote(this);
        if (candidate.preVote()) {
            return;
        }
        byte[] content = machine.disk().durable(ELECTION);
        String election = content == null ? "" : new String(content, StandardCharsets.UTF_8);
        ViolationException.check(
                election.contains("\"leaderEpoch\":" + candidate.replicaEpoch() + ",")
                        && election.contains("\"votedId\":" + candidate.replicaId() + ","),
                VOTE_DURABLE,
                "%s voted for %d in epoch %d, but its durable election state is: %s",
                this,
                candidate.replicaId(),
                candidate.replicaEpoch(),
                election);
    }

    @Override
    public String toString() {
        return machine.toString();
    }
}
