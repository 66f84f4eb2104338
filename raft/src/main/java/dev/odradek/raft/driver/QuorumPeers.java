package dev.odradek.raft.driver;

import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.wire.codec.Message;
import java.util.List;
import java.util.function.Consumer;

/// Sends requests to other replicas. The broker implements it over its connections; a sole voter
/// does not need it.
public interface QuorumPeers {
    /// The implementation for a sole voter, which never sends requests.
    QuorumPeers NONE = (_, _, _, onDone) -> onDone.accept(new Outcome.Failed(false));

    /// Sends a request in the highest version that both sides support. Calls `onDone` once, from
    /// any thread, within the request timeout.
    ///
    /// @param to the node ID; below -1 for a bootstrap server, whose ID is unknown and which is
    ///   identified only by its endpoint
    /// @param endpoints the recipient's endpoints, at least one
    /// @param request one of Vote, BeginQuorumEpoch, EndQuorumEpoch, Fetch, FetchSnapshot,
    ///   AddRaftVoter, RemoveRaftVoter, UpdateRaftVoter, ApiVersions
    void send(int to, List<QuorumEndpoint> endpoints, Message request, Consumer<Outcome> onDone);

    /// Returns the endpoint to which [#send] connects.
    ///
    /// @param endpoints at least one
    default QuorumEndpoint choose(List<QuorumEndpoint> endpoints) {
        return endpoints.getFirst();
    }

    /// The outcome of a request.
    sealed interface Outcome {
        record Responded(Message response) implements Outcome {}

        /// The peer does not support any version that can express the request.
        record Unsupported() implements Outcome {}

        /// @param connectionRefused whether the connection was refused, which means that nothing
        ///   listens at the address
        record Failed(boolean connectionRefused) implements Outcome {}
    }
}
