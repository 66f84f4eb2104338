package dev.odradek.raft.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.core.ReplicaKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.AddRaftVoterRequest;
import dev.odradek.wire.message.RemoveRaftVoterRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// An operator's requests to a leader. Each runs the cluster until the response arrives.
final class VoterCommands {
    private static final RequestOrigin ORIGIN = new RequestOrigin((short) 0, "CONTROLLER");

    record Result(ErrorCode error, String message) {
        static Result of(short errorCode, @Nullable String message) {
            return new Result(ErrorCode.of(errorCode), message == null ? "" : message);
        }
    }

    private VoterCommands() {}

    static AddRaftVoterRequest addRequest(ReplicaKey voter, QuorumEndpoint endpoint) {
        return new AddRaftVoterRequest()
                .clusterId(TestQuorum.CLUSTER_ID)
                .voterId(voter.id())
                .voterDirectoryId(voter.directoryId())
                .listeners(
                        List.of(
                                new AddRaftVoterRequest.Listener()
                                        .name(endpoint.listener())
                                        .host(endpoint.host())
                                        .port(endpoint.port())));
    }

    static Result add(QuorumCluster.Node leader, AddRaftVoterRequest request) {
        QuorumRequests requests = leader.quorum().requests();
        return await(
                leader,
                done ->
                        requests.addRaftVoter(
                                request,
                                ORIGIN,
                                r -> done.accept(Result.of(r.errorCode(), r.errorMessage()))));
    }

    static Result remove(QuorumCluster.Node leader, ReplicaKey voter) {
        QuorumRequests requests = leader.quorum().requests();
        var request =
                new RemoveRaftVoterRequest()
                        .clusterId(TestQuorum.CLUSTER_ID)
                        .voterId(voter.id())
                        .voterDirectoryId(voter.directoryId());
        return await(
                leader,
                done ->
                        requests.removeRaftVoter(
                                request,
                                ORIGIN,
                                r -> done.accept(Result.of(r.errorCode(), r.errorMessage()))));
    }

    static Result upgrade(QuorumCluster.Node leader, int version, boolean validateOnly) {
        QuorumRequests requests = leader.quorum().requests();
        int epoch = leader.quorum().leader().epoch();
        return await(
                leader,
                done ->
                        requests.upgradeKraftVersion(
                                epoch,
                                (short) version,
                                validateOnly,
                                r -> done.accept(new Result(r.error(), r.message()))));
    }

    private static Result await(QuorumCluster.Node leader, Consumer<Consumer<Result>> request) {
        var results = new ArrayList<Result>();
        request.accept(results::add);
        assertThat(leader.cluster().tasks.runUntil(() -> !results.isEmpty(), 5_000)).isTrue();
        return results.getFirst();
    }
}
