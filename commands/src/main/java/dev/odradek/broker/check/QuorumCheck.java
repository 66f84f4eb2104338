package dev.odradek.broker.check;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.check.Finding.Area;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.forward.QuorumChannels;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Checks that the controllers accept the node's requests, and that it can reach the active one.
///
/// A trial registration could displace the running node. This check instead fetches the metadata
/// log without a replica ID. The leader does not track such a fetch, but it needs the same
/// listener, permission and cluster ID, and every response names the leader. Source: KIP-595.
final class QuorumCheck {
    private static final int FETCH_BYTES_MAX = 1024;
    private static final String ADDRESSES =
            "controller.quorum.voters or controller.quorum.bootstrap.servers";

    private sealed interface Contact {}

    /// @param leaderId negative if the controller knows no leader
    /// @param leader null if the leader's address is unknown
    /// @param isLeader whether the controller leads the epoch of the request
    private record Accepted(int epoch, int leaderId, @Nullable PeerAddress leader, boolean isLeader)
            implements Contact {}

    /// @param isTemporary whether a controller that is down or starting would explain it
    private record Obstacle(String reason, boolean isTemporary) implements Contact {}

    private final BrokerConfig config;
    private final String clusterId;
    private final VoterSet voters;
    private final PeerProbe probe;
    private final String listener;
    private final Set<Obstacle> obstacles = new LinkedHashSet<>();

    /// @param voters those that the node knows at startup
    QuorumCheck(BrokerConfig config, String clusterId, VoterSet voters, PeerProbe probe) {
        this.config = config;
        this.clusterId = clusterId;
        this.voters = voters;
        this.probe = probe;
        this.listener = config.listeners().controllerNames().getFirst();
    }

    /// @param isClusterRunning if false, a controller may be the first node of its cluster to start
    /// @return the address of the active controller, or null if the node cannot reach it
    @Nullable PeerAddress run(boolean isClusterRunning, Findings findings) {
        PeerAddress leader = findLeader();
        boolean needsLeader = isClusterRunning || !config.isController();
        for (Obstacle obstacle : obstacles) {
            if (leader == null && (needsLeader || !obstacle.isTemporary())) {
                String failure =
                        config.isBroker()
                                ? "The broker cannot register with the controller: "
                                : "The controller cannot join the quorum: ";
                findings.problem(Area.NETWORK, failure + obstacle.reason());
            } else {
                findings.warning(
                        Area.NETWORK,
                        "A controller is unavailable to this node: " + obstacle.reason());
            }
        }
        return leader;
    }

    private @Nullable PeerAddress findLeader() {
        Accepted newest =
                contact(otherControllers(), 0).stream()
                        .max(
                                Comparator.comparingInt(Accepted::epoch)
                                        .thenComparingInt(Accepted::leaderId))
                        .orElse(null);
        if (newest == null) {
            return null;
        }
        if (newest.leaderId() < 0) {
            obstacles.add(
                    new Obstacle(
                            "the quorum has no leader; start a majority of the controllers, and check again",
                            true));
            return null;
        }
        if (newest.leader() != null
                && contact(Set.of(newest.leader()), newest.epoch()).stream()
                        .anyMatch(Accepted::isLeader)) {
            return newest.leader();
        }
        obstacles.add(
                new Obstacle(
                        "the active controller, node %d, was not found at %s; correct its advertised.listeners"
                                        .formatted(
                                                newest.leaderId(),
                                                Objects.toString(
                                                        newest.leader(), "a known address"))
                                + " or this node's controller.quorum.voters, or check again after an election",
                        true));
        return null;
    }

    /// The node's own address is left out, because the process that is to be replaced serves it.
    private Set<PeerAddress> otherControllers() {
        Set<PeerAddress> addresses = new LinkedHashSet<>();
        voters.ids().forEach(id -> voterAddress(id).ifPresent(addresses::add));
        config.bootstrapControllers()
                .forEach(each -> addresses.add(new PeerAddress(each.host(), each.port())));
        if (config.isController()) {
            voterAddress(config.nodeId()).ifPresent(own -> addresses.removeIf(own::isSameAs));
        }
        if (addresses.isEmpty()) {
            obstacles.add(new Obstacle("no other controller is known; set " + ADDRESSES, false));
        }
        return addresses;
    }

    private Optional<PeerAddress> voterAddress(int id) {
        return Optional.of(voters.endpoints(id))
                .filter(endpoints -> !endpoints.isEmpty())
                .map(endpoints -> QuorumChannels.choose(endpoints, listener))
                .map(endpoint -> new PeerAddress(endpoint.host(), endpoint.port()));
    }

    /// Contacts the controllers in parallel, and records the obstacles.
    private List<Accepted> contact(Set<PeerAddress> addresses, int epoch) {
        var pending =
                new LinkedHashMap<PeerAddress, CompletableFuture<PeerOutcome<FetchResponse>>>();
        for (PeerAddress address : addresses) {
            pending.put(address, probe.toController(address, Apis.FETCH, request(epoch)));
        }
        List<Accepted> accepted = new ArrayList<>();
        pending.forEach((address, outcome) -> {
            switch (interpret(address, outcome.join())) {
                case Accepted each -> accepted.add(each);
                case Obstacle each -> obstacles.add(each);
            }
        });
        return accepted;
    }

    private FetchRequest request(int epoch) {
        var partition =
                new FetchRequest.FetchPartition().currentLeaderEpoch(epoch).lastFetchedEpoch(0);
        var topic =
                new FetchRequest.FetchTopic()
                        .topic(InternalTopics.CLUSTER_METADATA)
                        .topicId(Uuid.METADATA_TOPIC)
                        .partitions(List.of(partition));
        return new FetchRequest()
                .clusterId(clusterId)
                .maxBytes(FETCH_BYTES_MAX)
                .topics(List.of(topic));
    }

    private Contact interpret(PeerAddress address, PeerOutcome<FetchResponse> outcome) {
        return switch (outcome) {
            case PeerOutcome.Responded(var response, _) -> interpret(address, response);
            case PeerOutcome.Unsupported<?> _ -> notAController(address);
            case PeerOutcome.Failed<?> _ ->
                    probe.acceptsConnections(address)
                            ? securityMismatch(address)
                            : new Obstacle(
                                    address
                                            + " accepts no connections; start that controller, or correct "
                                            + ADDRESSES,
                                    true);
        };
    }

    private Contact interpret(PeerAddress address, FetchResponse response) {
        ErrorCode error = ErrorCode.of(response.errorCode());
        if (error == ErrorCode.NONE && response.responses().isEmpty()) {
            return notAController(address);
        }
        if (error == ErrorCode.NONE) {
            error = ErrorCode.of(partition(response).errorCode());
        }
        return switch (error) {
            case NONE, FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH, NOT_LEADER_OR_FOLLOWER ->
                    accepted(response);
            case UNKNOWN_TOPIC_ID, UNKNOWN_TOPIC_OR_PARTITION, TOPIC_AUTHORIZATION_FAILED ->
                    notAController(address);
            case ILLEGAL_SASL_STATE -> securityMismatch(address);
            case INCONSISTENT_CLUSTER_ID ->
                    new Obstacle(
                            "%s does not belong to this node's cluster %s; correct log.dirs, %s"
                                    .formatted(address, clusterId, ADDRESSES),
                            false);
            case CLUSTER_AUTHORIZATION_FAILED ->
                    new Obstacle(
                            address
                                    + " denies this node's principal ClusterAction on the cluster;"
                                    + " add an ACL, or add the principal to the controllers' super.users",
                            false);
            default ->
                    new Obstacle(
                            address + " responds with " + error + "; see that controller's log",
                            true);
        };
    }

    private static FetchResponse.PartitionData partition(FetchResponse response) {
        return response.responses().getFirst().partitions().getFirst();
    }

    private static Obstacle notAController(PeerAddress address) {
        return new Obstacle(address + " is not a controller listener; correct " + ADDRESSES, false);
    }

    private Obstacle securityMismatch(PeerAddress address) {
        return new Obstacle(
                probe.describeFailure(address, listener, config.listeners().protocol(listener)),
                false);
    }

    /// Like a starting node, this prefers the leader's advertised address to that in the voter set.
    private Accepted accepted(FetchResponse response) {
        var partition = partition(response);
        int leaderId = partition.currentLeader().leaderId();
        PeerAddress leader =
                response.nodeEndpoints().stream()
                        .filter(endpoint -> endpoint.nodeId() == leaderId)
                        .map(endpoint -> new PeerAddress(endpoint.host(), endpoint.port()))
                        .findFirst()
                        .or(() -> voterAddress(leaderId))
                        .orElse(null);
        return new Accepted(
                partition.currentLeader().leaderEpoch(),
                leaderId,
                leader,
                partition.errorCode() == ErrorCode.NONE.code());
    }
}
