package dev.odradek.broker.node;

/// Decides whether a node still receives metadata. One that does not keeps its last image, in which
/// failed brokers are unfenced, in sync and leading.
public final class ControllerContact {
    /// An ordinary election ends within this time, and is not reported.
    private static final long ELECTION_MS = 3_000;

    private ControllerContact() {}

    /// Whether the quorum has no leader, or this node cannot reach it or store its records. Does
    /// not block.
    public static boolean isLost(NodeContext node) {
        return node.metadata().quorum().leaderlessMs() >= ELECTION_MS
                || node.stalls().metadata().stall() != null;
    }
}
