package dev.odradek.broker.forward;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.driver.QuorumPeers;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.RecordBytes;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchSnapshotResponse;
import dev.odradek.wire.message.UpdateRaftVoterRequest;
import dev.odradek.wire.message.VoteRequest;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends the metadata quorum's requests to its other replicas, with one channel per address.
/// Thread-safe.
public final class QuorumChannels implements QuorumPeers {
    private final PeerChannels channels;
    private final String listener;
    private final int timeoutMs;

    /// @param listener the name of the controller listener that this node uses; a replica without a
    ///   listener of that name is contacted at its first endpoint
    /// @param timeoutMs `controller.quorum.request.timeout.ms`
    public QuorumChannels(PeerChannels channels, String listener, int timeoutMs) {
        this.channels = channels;
        this.listener = listener;
        this.timeoutMs = timeoutMs;
    }

    @Override
    public void send(
            int to, List<QuorumEndpoint> endpoints, Message request, Consumer<Outcome> onDone) {
        ApiKey key = ApiKey.of(request.apiKey());
        if (key == null) {
            throw new IllegalArgumentException("Not a request: " + request);
        }
        QuorumEndpoint endpoint = choose(endpoints);
        PeerChannel channel =
                channels.channel(
                        ChannelNames.RAFT, new PeerAddress(endpoint.host(), endpoint.port()));
        send(channel, Apis.of(key), request, onDone);
    }

    @Override
    public QuorumEndpoint choose(List<QuorumEndpoint> endpoints) {
        return choose(endpoints, listener);
    }

    /// Returns the endpoint with this listener name, or the first endpoint if none matches.
    ///
    /// @param endpoints must not be empty
    public static QuorumEndpoint choose(List<QuorumEndpoint> endpoints, String listener) {
        for (QuorumEndpoint endpoint : endpoints) {
            if (endpoint.listener().equals(listener)) {
                return endpoint;
            }
        }
        return endpoints.getFirst();
    }

    @SuppressWarnings("unchecked") // The API was looked up by the request's own key.
    private <Q extends Message, R extends Message> void send(
            PeerChannel channel, Api<Q, R> api, Message request, Consumer<Outcome> onDone) {
        channel.send(
                api,
                PeerChannel.RequestBuilder.of((Q) request, isOptional(request)),
                timeoutMs,
                outcome ->
                        onDone.accept(
                                switch (outcome) {
                                    case PeerOutcome.Responded<R> responded ->
                                            new Outcome.Responded(detached(responded.response()));
                                    case PeerOutcome.Unsupported<R> _ -> new Outcome.Unsupported();
                                    case PeerOutcome.Failed<R> failed ->
                                            new Outcome.Failed(failed.refused());
                                }));
    }

    /// Whether the quorum works without the request. An election proceeds without a pre-vote, and a
    /// leader that lacks UpdateRaftVoter has no dynamic voter set to update.
    static boolean isOptional(Message request) {
        return switch (request) {
            case VoteRequest vote ->
                    vote.topics().stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .allMatch(VoteRequest.PartitionData::preVote);
            case UpdateRaftVoterRequest _ -> true;
            default -> false;
        };
    }

    /// Replaces the records in the response with copies, because the quorum reads them later on its
    /// own task queue, after the network buffer has been released.
    private static Message detached(Message response) {
        switch (response) {
            case FetchResponse fetched ->
                    fetched.responses().stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .forEach(partition -> partition.records(copy(partition.records())));
            case FetchSnapshotResponse fetched ->
                    fetched.topics().stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .forEach(partition ->
                                    partition.unalignedRecords(
                                            copyOf(partition.unalignedRecords())));
            default -> {
                // Other responses hold no references to the network buffer.
            }
        }
        return response;
    }

    private static @Nullable RecordBytes copy(@Nullable RecordBytes records) {
        return records == null ? null : copyOf(records);
    }

    private static RecordBytes copyOf(RecordBytes records) {
        return records instanceof BufferedRecords(var buffer)
                ? new BufferedRecords(Unpooled.copiedBuffer(buffer))
                : records;
    }
}
