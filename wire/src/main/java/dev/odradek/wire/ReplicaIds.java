package dev.odradek.wire;

/// The replica IDs of Fetch and ListOffsets requests that do not come from a replica.
public final class ReplicaIds {
    public static final int CONSUMER = -1;

    /// A tool that compares replicas. It may query followers, and lists offsets up to the log end
    /// offset. Its fetches end where those of consumers do.
    public static final int DEBUGGING_CONSUMER = -2;

    private ReplicaIds() {}
}
