package dev.odradek.raft.driver;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.raft.core.Effect;
import dev.odradek.raft.core.QuorumConfigs;
import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.core.ReplicaKey;
import dev.odradek.raft.core.VoterNode;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.store.MetadataStore;
import dev.odradek.raft.store.PartitionMetadataLog;
import dev.odradek.raft.store.SnapshotFiles;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.BeginQuorumEpochRequest;
import dev.odradek.wire.message.BeginQuorumEpochResponse;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.VoteResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Node 1 of a quorum, on a simulated disk. The test plays the other nodes.
@SuppressWarnings("NullAway.Init") // start() initializes the remaining fields
final class ScriptedQuorum {
    static final Path DIRECTORY =
            QuorumCluster.LOG_DIR.resolve(PartitionMetadataLog.DIRECTORY_NAME);
    static final RequestOrigin ORIGIN = new RequestOrigin((short) 1, "CONTROLLER");

    final SimClock clock = new SimClock();
    final SimTasks tasks = new SimTasks(clock, new SplittableRandom(1));
    final SimDisk disk = new SimDisk(new SplittableRandom(2), clock, MetadataOrder.JOURNALLED);
    final TestQuorum.Recorder recorder = new TestQuorum.Recorder();
    final List<Throwable> failures = new ArrayList<>();
    long retentionMs = -1;
    MetadataStore store;
    MetadataQuorum quorum;

    // The callback of the latest request to each node.
    private final Map<Integer, Consumer<QuorumPeers.Outcome>> awaited = new HashMap<>();
    private final Map<Integer, Message> lastRequests = new HashMap<>();

    interface Handler<Q, R> {
        void handle(Q request, RequestOrigin origin, Consumer<R> onDone);
    }

    static VoterNode voter(int id) {
        return new VoterNode(
                new ReplicaKey(id, new Uuid(7, id)),
                List.of(new QuorumEndpoint("CONTROLLER", "node" + id, 9093)),
                (short) 0,
                (short) 1);
    }

    static VoterSet voters(int count) {
        return new VoterSet(
                IntStream.rangeClosed(1, count).mapToObj(ScriptedQuorum::voter).toList());
    }

    static Message messageFrom(int sender, Effect.Request request) {
        return new OutboundRequests(TestQuorum.CLUSTER_ID, voter(sender)).message(request, false);
    }

    ScriptedQuorum format(VoterSet voters) throws IOException {
        new SnapshotFiles(disk.mount(), DIRECTORY).writeBootstrap((short) 1, voters, 0);
        return this;
    }

    ScriptedQuorum start(VoterSet staticVoters) throws IOException {
        store = TestQuorum.openStore(disk.mount(), clock, QuorumCluster.LOG_DIR, 8 << 20);
        quorum =
                new MetadataQuorum(
                        new MetadataQuorumConfig(
                                TestQuorum.CLUSTER_ID,
                                QuorumConfigs.defaults(voter(1), true),
                                staticVoters,
                                -1,
                                retentionMs),
                        clock,
                        tasks,
                        store,
                        (to, _, request, onDone) -> {
                            lastRequests.put(to, request);
                            awaited.put(to, onDone);
                        },
                        new SplittableRandom(3),
                        failures::add);
        quorum.register(recorder);
        quorum.start();
        tasks.runDue();
        return this;
    }

    /// @return the response, which is added to the list as soon as it is sent
    <Q, R> List<R> send(Handler<Q, R> handler, Q request) {
        var responses = new ArrayList<R>();
        handler.handle(request, ORIGIN, responses::add);
        tasks.runDue();
        return responses;
    }

    Message lastRequestTo(int node) {
        return requireNonNull(lastRequests.get(node));
    }

    /// Completes the latest request to a node.
    void complete(int node, QuorumPeers.Outcome outcome) {
        requireNonNull(awaited.remove(node)).accept(outcome);
        tasks.runDue();
    }

    void respond(int node, Message response) {
        complete(node, new QuorumPeers.Outcome.Responded(response));
    }

    /// Lets node 2 announce that it leads.
    BeginQuorumEpochResponse follow(int epoch) {
        var request = messageFrom(2, new Effect.Request.BeginEpoch(voter(1).key(), epoch));
        return send(quorum.requests()::beginQuorumEpoch, (BeginQuorumEpochRequest) request)
                .getFirst();
    }

    /// Wins epoch 1 with the vote of node 2, which then fetches the first record.
    ScriptedQuorum lead() {
        tasks.runForMs(2_000);
        for (int epoch = 0; epoch <= 1; epoch++) {
            var vote =
                    new VoteResponse.PartitionData()
                            .leaderId(-1)
                            .leaderEpoch(epoch)
                            .voteGranted(true);
            respond(
                    2,
                    new VoteResponse()
                            .topics(
                                    List.of(
                                            new VoteResponse.TopicData()
                                                    .partitions(List.of(vote)))));
        }
        fetchFromEnd();
        assertThat(recorder.leader).isEqualTo(new LeaderAndEpoch(1, 1));
        return this;
    }

    /// Sends a fetch from node 2, which has the whole log.
    List<FetchResponse> fetchFromEnd() {
        var fetch =
                new Effect.Request.Fetch(1, store.end().offset(), 1, quorum.highWatermark(), 1_000);
        return send(quorum.requests()::fetch, (FetchRequest) messageFrom(2, fetch));
    }

    void append(String value) {
        quorum.append(quorum.leader().epoch(), List.of(TestQuorum.config("name", value)));
        tasks.runDue();
    }

    /// Writes a snapshot of the committed records.
    OffsetAndEpoch snapshot() {
        var id = new OffsetAndEpoch(recorder.nextOffset, recorder.lastEpoch);
        quorum.writeSnapshot(id, clock.wallMs(), List.of(), _ -> {});
        tasks.runDue();
        return id;
    }

    QuorumStatus status() {
        var status = quorum.status();
        tasks.runDue();
        return status.resultNow();
    }

    List<String> namesEndingWith(String suffix) {
        return disk.peekNames(DIRECTORY).stream().filter(name -> name.endsWith(suffix)).toList();
    }
}
