package dev.odradek.groups.heartbeat;

/// The member epochs that have a special meaning in a heartbeat request.
public final class MemberEpochs {
    public static final int JOINING = 0;
    public static final int LEAVING = -1;

    /// A static member leaves, and keeps its assignment until it returns or its session expires.
    public static final int LEAVING_TEMPORARILY = -2;

    private MemberEpochs() {}
}
