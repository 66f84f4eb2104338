package dev.odradek.raft.driver;

import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.core.VoterNode;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.raft.driver.QuorumCluster.Node;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.ErrorCode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/// A seeded simulation of an operator who advertises wrong addresses, upgrades `kraft.version` and
/// changes the voters, while nodes crash and are cut off. The quorum starts static, or with stored
/// addresses that may be wrong already. Finally, the operator corrects the settings.
public final class AddressWorld {
    /// No leader stores an address at which the other nodes cannot reach the voter.
    public static final NamedInvariant ADDRESSES_VERIFIED =
            NamedInvariant.of("StoredAddressesVerified");

    /// No voter is removed unless a majority of the remaining ones is running.
    public static final NamedInvariant MAJORITY_REMAINS = NamedInvariant.of("MajorityRemains");

    /// With correct settings, all nodes follow one leader, a static quorum can be upgraded, and the
    /// voter set gets the advertised addresses.
    public static final NamedInvariant REPAIRED_BY_SETTINGS =
            NamedInvariant.of("RepairedBySettings");

    private static final int STEPS = 40;
    private static final int JOINER = 8;
    private static final int BROKER = 9;
    private static final long REPAIR_MS_MAX = 30_000;

    private final SplittableRandom random;
    private final QuorumCluster cluster;
    private final List<Node> controllers = new ArrayList<>();
    private final Set<VoterNode> formatted = new HashSet<>();

    public AddressWorld(long seed) {
        this.random = new SplittableRandom(seed);
        this.cluster = new QuorumCluster(random.nextLong());
    }

    /// @throws ViolationException if an invariant is violated
    public void run() {
        setUp();
        for (int i = 0; i < STEPS; i++) {
            act(controllers.get(random.nextInt(controllers.size())));
            cluster.tasks.runUntil(
                    this::checkStoredAddresses, random.nextInt(random.nextBoolean() ? 6_000 : 300));
        }
        cluster.network.heal();
        for (Node node : controllers) {
            QuorumEndpoint advertised = node.description().endpoints().getFirst();
            if (!node.isUp() || !leadsTo(node.id, advertised)) {
                restart(node, node.endpoint);
            }
        }
        awaitRepair();
        Node leader = cluster.awaitLeader(0);
        if (leader.quorum().kraftVersion() == 0) {
            // The voters report to a new leader after a fetch timeout.
            cluster.tasks.runForMs(5_000);
            VoterCommands.Result result = VoterCommands.upgrade(leader, 1, false);
            ViolationException.check(
                    result.error() == ErrorCode.NONE, REPAIRED_BY_SETTINGS, "%s", result);
            awaitRepair();
        }
    }

    private void setUp() {
        int size = 3 + random.nextInt(3);
        boolean isStatic = random.nextBoolean();
        boolean namesVoters = isStatic || random.nextBoolean();
        if (random.nextBoolean()) {
            cluster.enableFastFailover();
        }
        for (int id = 1; id <= size; id++) {
            Node node = cluster.add(id, true);
            node.advertised = drawAddress(node);
            controllers.add(node);
            if (!isStatic) {
                formatted.add(node.description());
            }
        }
        if (!isStatic) {
            controllers.forEach(node -> node.format((short) 1, new VoterSet(formatted)));
        }
        Node joiner = cluster.add(JOINER, true);
        joiner.autoJoin = random.nextBoolean();
        controllers.add(joiner);
        cluster.add(BROKER, false);
        for (Node node : cluster.nodes.values()) {
            if (namesVoters && node.id != JOINER) {
                node.staticVoters = QuorumCluster.staticVoters(size);
            } else {
                node.bootstrapServers =
                        IntStream.rangeClosed(1, size).mapToObj(QuorumCluster::endpoint).toList();
            }
            node.start();
        }
    }

    private QuorumEndpoint drawAddress(Node node) {
        WrongAddress[] wrong = WrongAddress.values();
        return switch (random.nextInt(4)) {
            case 0 -> wrong[random.nextInt(wrong.length)].of(node.id);
            case 1 -> new QuorumEndpoint("CONTROLLER", "alias", node.endpoint.port());
            default -> node.endpoint;
        };
    }

    private void act(Node node) {
        Node leader = cluster.leader();
        int action = random.nextInt(12);
        switch (action) {
            case 0, 1, 2 -> restart(node, drawAddress(node));
            case 3 -> {
                if (node.isUp()) {
                    node.kill();
                }
            }
            case 4 -> cluster.network.isolate(node.id);
            case 5, 6 -> {
                cluster.network.heal();
                controllers.stream().filter(each -> !each.isUp()).forEach(Node::start);
            }
            case 7 -> {
                if (leader != null) {
                    VoterCommands.add(
                            leader, VoterCommands.addRequest(node.key(), drawAddress(node)));
                }
            }
            case 8, 9 -> {
                // A sole voter has no other node that could verify its address.
                if (leader != null && leader.quorum().voters().size() > 2) {
                    remove(leader, node);
                }
            }
            default -> {
                if (leader != null) {
                    VoterCommands.upgrade(leader, 1, random.nextInt(4) == 0);
                }
            }
        }
    }

    private static void restart(Node node, QuorumEndpoint advertised) {
        if (node.isUp()) {
            node.kill();
        }
        node.advertised = advertised;
        node.start();
    }

    private void remove(Node leader, Node node) {
        // Let the requests of nodes that have just crashed arrive.
        cluster.tasks.runForMs(5);
        boolean wasVoter = leader.quorum().voters().contains(node.key());
        VoterCommands.remove(leader, node.key());
        VoterSet after = leader.quorum().voters();
        long running = after.ids().stream().filter(id -> cluster.node(id).isUp()).count();
        ViolationException.check(
                !wasVoter || after.contains(node.key()) || running > after.size() / 2,
                MAJORITY_REMAINS,
                "node %d was removed, but only %d of the voters %s run",
                node.id,
                running,
                after.ids());
    }

    /// @return always false, so that `runUntil` continues
    private boolean checkStoredAddresses() {
        for (Node node : controllers) {
            if (!node.failures.isEmpty()) {
                throw new AssertionError("Node " + node.id + " failed", node.failures.getFirst());
            }
            if (node.leads() && node.quorum().kraftVersion() > 0) {
                for (VoterNode voter : node.quorum().voters().voters()) {
                    ViolationException.check(
                            leadsTo(voter.key().id(), voter.endpoints().getFirst())
                                    || formatted.contains(voter),
                            ADDRESSES_VERIFIED,
                            "node %d has stored %s",
                            node.id,
                            voter);
                }
            }
        }
        return false;
    }

    private boolean leadsTo(int nodeId, QuorumEndpoint address) {
        return address.port() == cluster.node(nodeId).endpoint.port();
    }

    private void awaitRepair() {
        ViolationException.check(
                cluster.tasks.runUntil(() -> checkStoredAddresses() || isRepaired(), REPAIR_MS_MAX),
                REPAIRED_BY_SETTINGS,
                "the quorum is not repaired within %d ms: %s",
                REPAIR_MS_MAX,
                cluster.nodes.values().stream()
                        .map(node ->
                                node.id + ": " + node.quorum().leader() + node.quorum().voters())
                        .toList());
    }

    private boolean isRepaired() {
        Node leader = cluster.leader();
        if (leader == null || !leader.quorum().isCaughtUp()) {
            return false;
        }
        MetadataQuorum leading = leader.quorum();
        for (Node node : cluster.nodes.values()) {
            MetadataQuorum quorum = node.quorum();
            boolean isStored =
                    leading.kraftVersion() == 0
                            || !leading.voters().contains(node.key())
                            || node.description().equals(leading.voters().get(node.id));
            if (!isStored
                    || quorum.leaderlessMs() > 0
                    || !quorum.leader().equals(leading.leader())
                    || quorum.highWatermark() != leading.nextAppendOffset()
                    || !leadsTo(leader.id, quorum.leaderEndpoints().getFirst())) {
                return false;
            }
        }
        return true;
    }
}
