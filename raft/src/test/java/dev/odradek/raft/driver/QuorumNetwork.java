package dev.odradek.raft.driver;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.core.VoterNode;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.message.AddRaftVoterRequest;
import dev.odradek.wire.message.ApiVersionsRequest;
import dev.odradek.wire.message.ApiVersionsResponse;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.BeginQuorumEpochRequest;
import dev.odradek.wire.message.EndQuorumEpochRequest;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchSnapshotRequest;
import dev.odradek.wire.message.RemoveRaftVoterRequest;
import dev.odradek.wire.message.UpdateRaftVoterRequest;
import dev.odradek.wire.message.VoteRequest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// Carries serialized requests between the nodes of a [QuorumCluster], with a delay of 1 ms each
/// way. A node that is down refuses connections, a node that stops resets them, and an isolated
/// node's messages are dropped.
final class QuorumNetwork {
    /// Leads to the sender itself, if it is a controller.
    static final String OWN_HOST = "localhost";

    /// Drops all packets.
    static final String SILENT_HOST = "silent";

    private static final long DELAY_MS = 1;
    private static final long TIMEOUT_MS = 2_000;

    private final QuorumCluster cluster;
    private final TaskQueue wire;
    private final Set<Integer> isolated = new HashSet<>();
    private final List<Exchange> open = new ArrayList<>();
    int requestsSent;
    // The requests that have reached another node than the intended one.
    int misdirected;
    // The node that sends corrupt records in its fetch responses, or -1 for none.
    int corruptNode = -1;
    // Changes a copy of the records that `corruptNode` sends.
    Consumer<ByteBuf> damage =
            records -> {
                int last = records.writerIndex() - 1;
                records.setByte(last, records.getByte(last) ^ 1);
            };

    QuorumNetwork(QuorumCluster cluster) {
        this.cluster = cluster;
        this.wire = cluster.tasks.queue("network", 1_000_000);
    }

    /// Drops all further messages to and from the node.
    void isolate(int node) {
        isolated.add(node);
    }

    void heal() {
        isolated.clear();
    }

    /// Resets all connections to the node.
    void reset(QuorumCluster.Node node) {
        for (Exchange exchange : List.copyOf(open)) {
            if (exchange.to.equals(node)) {
                exchange.end(new QuorumPeers.Outcome.Failed(false));
            }
        }
    }

    QuorumPeers of(QuorumCluster.Node from) {
        return (to, endpoints, request, onDone) -> send(from, to, endpoints, request, onDone);
    }

    private void send(
            QuorumCluster.Node from,
            int toId,
            List<QuorumEndpoint> endpoints,
            Message request,
            Consumer<QuorumPeers.Outcome> onDone) {
        requestsSent++;
        QuorumEndpoint address = endpoints.getFirst();
        if (address.host().equals(SILENT_HOST)) {
            wire.schedule(TIMEOUT_MS, () -> onDone.accept(new QuorumPeers.Outcome.Failed(false)));
            return;
        }
        QuorumCluster.Node to =
                address.host().equals(OWN_HOST) && from.mayBecomeVoter
                        ? from
                        : cluster.listeningAt(address);
        if (to == null) {
            wire.schedule(DELAY_MS, () -> onDone.accept(new QuorumPeers.Outcome.Failed(true)));
            return;
        }
        if (toId >= 0 && toId != to.id) {
            misdirected++;
        }
        var exchange = new Exchange(to, from, onDone);
        open.add(exchange);
        wire.schedule(
                DELAY_MS,
                () -> {
                    if (isCut(from, to)) {
                        open.remove(exchange);
                    } else if (to.isUp()) {
                        deliver(exchange, request);
                    } else {
                        exchange.end(new QuorumPeers.Outcome.Failed(true));
                    }
                });
    }

    private boolean isCut(QuorumCluster.Node from, QuorumCluster.Node to) {
        return isolated.contains(from.id) || isolated.contains(to.id);
    }

    private void deliver(Exchange exchange, Message request) {
        MetadataQuorum quorum = exchange.to.quorum();
        switch (request) {
            case VoteRequest r -> call(Apis.VOTE, r, quorum.requests()::vote, exchange);
            case BeginQuorumEpochRequest r ->
                    call(Apis.BEGIN_QUORUM_EPOCH, r, quorum.requests()::beginQuorumEpoch, exchange);
            case EndQuorumEpochRequest r ->
                    call(Apis.END_QUORUM_EPOCH, r, quorum.requests()::endQuorumEpoch, exchange);
            case FetchRequest r -> call(Apis.FETCH, r, quorum.requests()::fetch, exchange);
            case FetchSnapshotRequest r ->
                    call(Apis.FETCH_SNAPSHOT, r, quorum.requests()::fetchSnapshot, exchange);
            case AddRaftVoterRequest r ->
                    call(Apis.ADD_RAFT_VOTER, r, quorum.requests()::addRaftVoter, exchange);
            case RemoveRaftVoterRequest r ->
                    call(Apis.REMOVE_RAFT_VOTER, r, quorum.requests()::removeRaftVoter, exchange);
            case UpdateRaftVoterRequest r ->
                    call(Apis.UPDATE_RAFT_VOTER, r, quorum.requests()::updateRaftVoter, exchange);
            case ApiVersionsRequest r ->
                    call(
                            Apis.API_VERSIONS,
                            r,
                            (_, _, onDone) -> onDone.accept(versions(exchange.to)),
                            exchange);
            default -> throw new AssertionError("Unexpected request: " + request);
        }
    }

    private static ApiVersionsResponse versions(QuorumCluster.Node node) {
        VoterNode description = node.description();
        return new ApiVersionsResponse()
                .supportedFeatures(
                        List.of(
                                new ApiVersionsResponse.SupportedFeatureKey()
                                        .name("kraft.version")
                                        .minVersion(description.kraftVersionMin())
                                        .maxVersion(description.kraftVersionMax())));
    }

    private interface Handler<Q, R> {
        void handle(Q request, RequestOrigin origin, Consumer<R> onDone);
    }

    private <Q extends Message, R extends Message> void call(
            Api<Q, R> api, Q request, Handler<Q, R> handler, Exchange exchange) {
        short version = api.highestVersion();
        Q copy = api.readRequest(new MessageReader(bytes(request, version)), version);
        handler.handle(
                copy,
                new RequestOrigin(version, "CONTROLLER"),
                response -> {
                    if (exchange.to.id == corruptNode
                            && response instanceof FetchResponse fetched) {
                        corrupt(fetched);
                    }
                    ByteBuf bytes = bytes(response, version);
                    wire.schedule(
                            DELAY_MS,
                            () -> {
                                if (isCut(exchange.from, exchange.to)) {
                                    open.remove(exchange);
                                } else {
                                    exchange.end(
                                            new QuorumPeers.Outcome.Responded(
                                                    api.readResponse(
                                                            new MessageReader(bytes), version)));
                                }
                            });
                });
    }

    private void corrupt(FetchResponse response) {
        FetchResponse.PartitionData partition =
                response.responses().getFirst().partitions().getFirst();
        if (partition.records() instanceof BufferedRecords(var records) && records.isReadable()) {
            ByteBuf damaged = Unpooled.copiedBuffer(records);
            damage.accept(damaged);
            partition.records(new BufferedRecords(damaged));
        }
    }

    private static ByteBuf bytes(Message message, short version) {
        ByteBuf bytes = Unpooled.buffer();
        message.write(new MessageWriter(bytes), version);
        return bytes;
    }

    private final class Exchange {
        final QuorumCluster.Node to;
        final QuorumCluster.Node from;
        private final Consumer<QuorumPeers.Outcome> onDone;

        Exchange(
                QuorumCluster.Node to,
                QuorumCluster.Node from,
                Consumer<QuorumPeers.Outcome> onDone) {
            this.to = to;
            this.from = from;
            this.onDone = onDone;
        }

        void end(QuorumPeers.Outcome outcome) {
            if (open.remove(this)) {
                onDone.accept(outcome);
            }
        }
    }
}
