package dev.odradek.broker.forward;

import dev.odradek.raft.driver.QuorumRequests;
import dev.odradek.raft.driver.RequestOrigin;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import java.util.List;
import java.util.function.Consumer;

/// An API that the metadata quorum itself serves.
///
/// @param isForClients whether clients may send it to any node, which forwards it to the quorum
///   leader
/// @param call the quorum method that handles it
/// @param <Q> the request
/// @param <R> the response
record QuorumApi<Q extends Message, R extends Message>(
        Api<Q, R> api, boolean isForClients, Call<Q, R> call) {

    /// Invokes the quorum. The response may arrive on any thread.
    interface Call<Q, R> {
        void invoke(QuorumRequests quorum, Q request, RequestOrigin origin, Consumer<R> onDone);
    }

    /// All quorum APIs.
    static final List<QuorumApi<?, ?>> ALL =
            List.of(
                    new QuorumApi<>(Apis.VOTE, false, QuorumRequests::vote),
                    new QuorumApi<>(
                            Apis.BEGIN_QUORUM_EPOCH, false, QuorumRequests::beginQuorumEpoch),
                    new QuorumApi<>(Apis.END_QUORUM_EPOCH, false, QuorumRequests::endQuorumEpoch),
                    new QuorumApi<>(Apis.FETCH, false, QuorumRequests::fetch),
                    new QuorumApi<>(Apis.FETCH_SNAPSHOT, false, QuorumRequests::fetchSnapshot),
                    new QuorumApi<>(Apis.DESCRIBE_QUORUM, true, QuorumRequests::describeQuorum),
                    new QuorumApi<>(Apis.ADD_RAFT_VOTER, true, QuorumRequests::addRaftVoter),
                    new QuorumApi<>(Apis.REMOVE_RAFT_VOTER, true, QuorumRequests::removeRaftVoter),
                    new QuorumApi<>(
                            Apis.UPDATE_RAFT_VOTER, false, QuorumRequests::updateRaftVoter));
}
