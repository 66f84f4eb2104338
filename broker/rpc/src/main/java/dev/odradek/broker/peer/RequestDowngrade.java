package dev.odradek.broker.peer;

import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.message.AddRaftVoterRequest;
import dev.odradek.wire.message.AlterPartitionRequest;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import dev.odradek.wire.message.FetchRequest;
import io.netty.buffer.Unpooled;
import java.util.List;

/// Converts a request that was built for the latest version to the version of an older peer.
///
/// The encoder drops the fields that the protocol marks as ignorable. The conversions here cover
/// fields that moved, and fields that are not ignorable but have no meaning for an older peer. Any
/// other field makes the encoder throw: a pre-vote, for example, must never be sent as a vote.
///
/// The argument is not modified, because a retry may go to a newer peer.
final class RequestDowngrade {
    private static final short HEARTBEAT_OFFLINE_DIRS_SINCE = 1;
    private static final short HEARTBEAT_CORDONED_DIRS_SINCE = 2;
    private static final short ALTER_PARTITION_EPOCHS_SINCE = 3;
    private static final short FETCH_REPLICA_STATE_SINCE = 15;
    private static final short ADD_VOTER_EARLY_ACK_SINCE = 1;

    private RequestDowngrade() {}

    /// Returns an equivalent request that `version` can encode, if one exists.
    static Message to(short version, Message request) {
        return switch (request) {
            case BrokerHeartbeatRequest r when version < HEARTBEAT_CORDONED_DIRS_SINCE ->
                    heartbeat(version, r);
            case AlterPartitionRequest r when version < ALTER_PARTITION_EPOCHS_SINCE ->
                    alterPartition(r);
            case FetchRequest r when version < FETCH_REPLICA_STATE_SINCE -> fetch(r);
            case AddRaftVoterRequest r when version < ADD_VOTER_EARLY_ACK_SINCE -> addVoter(r);
            default -> request;
        };
    }

    /// Cordoned directories need Kafka 4.3 (KIP-1066), offline directories 3.7 (KIP-858).
    private static Message heartbeat(short version, BrokerHeartbeatRequest request) {
        var older = copy(Apis.BROKER_HEARTBEAT, request).cordonedLogDirs(null);
        return version < HEARTBEAT_OFFLINE_DIRS_SINCE ? older.offlineLogDirs(List.of()) : older;
    }

    /// Before Kafka 3.5 the ISR is a list of broker IDs without epochs (KIP-903).
    private static Message alterPartition(AlterPartitionRequest request) {
        var older = copy(Apis.ALTER_PARTITION, request);
        for (var topic : older.topics()) {
            for (var partition : topic.partitions()) {
                List<Integer> isr =
                        partition.newIsrWithEpochs().stream()
                                .map(AlterPartitionRequest.BrokerState::brokerId)
                                .toList();
                partition.newIsr(isr).newIsrWithEpochs(List.of());
            }
        }
        return older;
    }

    /// Before Kafka 3.5 the replica ID is a top-level field (KIP-903).
    private static Message fetch(FetchRequest request) {
        int replicaId = request.replicaState().replicaId();
        if (replicaId < 0) {
            return request;
        }
        return copy(Apis.FETCH, request)
                .replicaState(new FetchRequest.ReplicaState())
                .replicaId(replicaId);
    }

    /// Before Kafka 4.2 the leader responds only when the new voter set is committed, which may
    /// require a fetch from the sender. The timeout is halved so that the sender resumes fetching
    /// before the leader resigns for lack of fetches. The voter change stays in the leader's log
    /// even if the request times out.
    private static Message addVoter(AddRaftVoterRequest request) {
        return copy(Apis.ADD_RAFT_VOTER, request)
                .ackWhenCommitted(true)
                .timeoutMs(request.timeoutMs() / 2);
    }

    private static <Q extends Message> Q copy(Api<Q, ?> api, Q request) {
        short latest = api.highestVersion();
        var writer = new MessageWriter(Unpooled.buffer());
        request.write(writer, latest);
        return api.readRequest(new MessageReader(writer.buffer()), latest);
    }
}
