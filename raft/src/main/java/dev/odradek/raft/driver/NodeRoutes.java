package dev.odradek.raft.driver;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.raft.core.Effect;
import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.core.RaftEvent;
import dev.odradek.raft.core.VoterHistory;
import dev.odradek.raft.core.VoterNode;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.wire.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Chooses the address for each request to a voter.
///
/// The preferred address is the one that the core names: the advertised or the stored one. In a
/// static quorum it is the one in `controller.quorum.voters`, because a static voter often
/// advertises a name that only its own host knows. If it fails, copies of a request go to the
/// voter's other addresses and to the bootstrap servers, and the route changes to the one at which
/// that voter responds. So a quorum that has stored wrong addresses can elect a leader, which then
/// stores the right ones.
///
/// The original request never waits for a copy. Only requests that identify their recipient are
/// copied: a fetch succeeds only on the leader, and in a dynamic quorum Vote and BeginQuorumEpoch
/// name the voter.
@OwnedBy("the quorum's queue")
final class NodeRoutes {
    private record Target(int nodeId, String host, int port) {
        Target(int nodeId, QuorumEndpoint endpoint) {
            this(nodeId, endpoint.host(), endpoint.port());
        }
    }

    private static final class Route {
        final int nodeId;
        final QuorumEndpoint preferred;
        QuorumEndpoint current;
        boolean isFailing;
        // Whether another replica has responded at the preferred address.
        boolean isOccupied;
        long nextCopiesMs = Long.MIN_VALUE;

        Route(int nodeId, QuorumEndpoint preferred) {
            this.nodeId = nodeId;
            this.preferred = preferred;
            this.current = preferred;
        }
    }

    /// A request to one address.
    final class Attempt {
        final List<QuorumEndpoint> endpoints;
        final boolean isCopy;
        private final @Nullable Route route;
        private final boolean isSearch;

        private Attempt(List<QuorumEndpoint> endpoints, boolean isCopy, @Nullable Route route) {
            this.endpoints = endpoints;
            this.isCopy = isCopy;
            this.route = route;
            this.isSearch = route != null && route.isFailing;
        }

        /// Updates the route, and returns the event for the core. A copy must not fail the original
        /// request, but any node's response may name a newer epoch.
        RaftEvent complete(RaftEvent event) {
            if (route == null) {
                return event;
            }
            QuorumEndpoint address = endpoints.getFirst();
            if (event instanceof RaftEvent.ReplicaResponse response
                    && isFrom(route.nodeId, response)) {
                onSuccess(route, address, response);
                return event;
            }
            onFailure(route, address, event);
            if (!isCopy) {
                return event;
            }
            if (!isSearch && !route.isFailing) {
                warn.accept(
                        ("Controller %d responds at %s, but not at %s. Using the former; correct"
                                        + " that node's advertised.listeners, or this node's"
                                        + " controller.quorum.voters")
                                .formatted(
                                        route.nodeId, route.current.address(), address.address()));
            }
            return event instanceof RaftEvent.ReplicaResponse response
                    ? new RaftEvent.LeaderReported(response.error(), response.leader())
                    : new RaftEvent.Tick();
        }
    }

    private final MetadataQuorumConfig config;
    private final VoterHistory voters;
    private final QuorumPeers peers;
    private final Consumer<String> warn;
    private final Map<Target, Route> routes = new HashMap<>();
    private final Set<Target> reached = new HashSet<>();
    // The address that each node named in its last fetch response as the leader.
    private final Map<Integer, QuorumEndpoint> advertised = new HashMap<>();

    NodeRoutes(
            MetadataQuorumConfig config,
            VoterHistory voters,
            QuorumPeers peers,
            Consumer<String> warn) {
        this.config = config;
        this.voters = voters;
        this.peers = peers;
        this.warn = warn;
    }

    /// Returns the endpoints at which this node contacts another one.
    ///
    /// @param named the endpoints that the core knows
    List<QuorumEndpoint> endpoints(int nodeId, List<QuorumEndpoint> named) {
        return nodeId < 0 || nodeId == config.nodeId() || named.isEmpty()
                ? named
                : List.of(route(nodeId, named).current);
    }

    /// Returns the original request, followed by its copies.
    List<Attempt> attempts(Effect.Send send, long nowMs) {
        Effect.Request request = send.request();
        boolean isFetch =
                request instanceof Effect.Request.Fetch
                        || request instanceof Effect.Request.FetchSnapshot;
        // A static voter may be too old to check that it is the recipient.
        boolean namesRecipient =
                !isStatic()
                        && (request instanceof Effect.Request.Vote
                                || request instanceof Effect.Request.BeginEpoch);
        if (send.to() >= 0 && (isFetch || namesRecipient)) {
            return withCopies(send, nowMs);
        }
        boolean isExact =
                request instanceof Effect.Request.Versions
                        || request instanceof Effect.Request.Probe
                        || (isStatic() && request instanceof Effect.Request.Vote);
        List<QuorumEndpoint> endpoints =
                isExact ? send.endpoints() : endpoints(send.to(), send.endpoints());
        return List.of(new Attempt(endpoints, false, null));
    }

    /// Whether this controller has followed a leader without ever reaching it at the address that
    /// it advertises. The leader cannot test that itself: `localhost` always works on its own host.
    boolean missesAdvertised(int nodeId) {
        QuorumEndpoint address = advertised.get(nodeId);
        return config.core().mayBecomeVoter()
                && address != null
                && !reached.contains(new Target(nodeId, address));
    }

    private Route route(int nodeId, List<QuorumEndpoint> named) {
        List<QuorumEndpoint> configured =
                isStatic() ? config.staticVoters().endpoints(nodeId) : List.of();
        QuorumEndpoint preferred = peers.choose(configured.isEmpty() ? named : configured);
        return routes.computeIfAbsent(
                new Target(nodeId, preferred), _ -> new Route(nodeId, preferred));
    }

    private boolean isStatic() {
        return voters.lastOffset() == null && !config.staticVoters().isEmpty();
    }

    private List<Attempt> withCopies(Effect.Send send, long nowMs) {
        Route route = route(send.to(), send.endpoints());
        var attempts = new ArrayList<Attempt>();
        attempts.add(new Attempt(List.of(route.current), false, route));
        if (nowMs >= route.nextCopiesMs) {
            var addresses = new HashSet<>(Set.of(route.current.address()));
            for (QuorumEndpoint other : alternatives(route, send.endpoints())) {
                if (addresses.add(other.address())) {
                    attempts.add(new Attempt(List.of(other), true, route));
                    route.nextCopiesMs = nowMs + config.core().requestTimeoutMs();
                }
            }
        }
        return attempts;
    }

    private List<QuorumEndpoint> alternatives(Route route, List<QuorumEndpoint> named) {
        var others = new ArrayList<>(List.of(route.preferred));
        QuorumEndpoint own = advertised.get(route.nodeId);
        if (own != null && (route.isFailing || missesAdvertised(route.nodeId))) {
            others.add(own);
        }
        if (route.isFailing) {
            for (VoterSet known : List.of(voters.last(), config.staticVoters())) {
                if (!known.endpoints(route.nodeId).isEmpty()) {
                    others.add(peers.choose(known.endpoints(route.nodeId)));
                }
            }
            others.add(peers.choose(named));
            for (QuorumEndpoint server : config.core().bootstrapServers()) {
                if (!belongsToOtherNode(server, route.nodeId)) {
                    others.add(server);
                }
            }
        }
        return others;
    }

    /// Spares the other voters the copies while a voter is merely down.
    private boolean belongsToOtherNode(QuorumEndpoint server, int nodeId) {
        for (VoterNode voter : voters.last().voters()) {
            int id = voter.key().id();
            if (id != nodeId && id != config.nodeId() && contains(voter.endpoints(), server)) {
                Route route = routes.get(new Target(id, server));
                if (route == null || !route.isOccupied) {
                    return true;
                }
            }
        }
        return contains(config.core().local().endpoints(), server);
    }

    private static boolean contains(List<QuorumEndpoint> endpoints, QuorumEndpoint wanted) {
        return endpoints.stream().anyMatch(wanted::hasSameAddress);
    }

    private static boolean isFrom(int nodeId, RaftEvent.ReplicaResponse response) {
        return switch (response) {
            // A voter without pre-vote cannot be identified before the vote itself.
            case RaftEvent.VoteResponded e ->
                    e.error() == ErrorCode.NONE || e.error() == ErrorCode.UNSUPPORTED_VERSION;
            case RaftEvent.BeginEpochResponded e -> e.error() == ErrorCode.NONE;
            case RaftEvent.FetchResponded _, RaftEvent.SnapshotResponded _ ->
                    response.error() == ErrorCode.NONE && response.leader().leaderId() == nodeId;
        };
    }

    private void onSuccess(
            Route route, QuorumEndpoint address, RaftEvent.ReplicaResponse response) {
        if (route.isFailing || address.hasSameAddress(route.preferred)) {
            route.current = address;
            route.isFailing = false;
        }
        route.isOccupied &= !address.hasSameAddress(route.preferred);
        if (response.error() == ErrorCode.NONE) {
            reached.add(new Target(route.nodeId, address));
        }
        if (response instanceof RaftEvent.FetchResponded
                && !response.leader().endpoints().isEmpty()) {
            advertised.put(route.nodeId, response.leader().endpoints().getFirst());
        }
    }

    private static void onFailure(Route route, QuorumEndpoint address, RaftEvent event) {
        if (address.hasSameAddress(route.current) && !route.isFailing) {
            route.isFailing = true;
            route.nextCopiesMs = Long.MIN_VALUE;
        }
        route.isOccupied |=
                address.hasSameAddress(route.preferred)
                        && event instanceof RaftEvent.ReplicaResponse response
                        && (response.error() == ErrorCode.INVALID_VOTER_KEY
                                || response.error() == ErrorCode.NONE);
    }
}
