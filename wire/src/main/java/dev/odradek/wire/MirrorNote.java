package dev.odradek.wire;

/// The facts that `odradek-mirror.sh` stores about a partition of the target. A note is the
/// metadata of a commit of offset -1, which means "no offset". Any broker stores it, it is deleted
/// with its topic, and it expires like an offset. Each kind has its own group, so that its writer
/// never overwrites another kind. Only a user with Alter on the cluster may change these groups.
public enum MirrorNote {
    /// An [OffsetsCopy], in partition 0 of each mirror.
    OFFSETS_COPY("offsets"),
    /// The halt or the hanging transactions for which group offsets do not wait.
    WAIVER("waivers"),
    /// The offset at which the copy of a stopped mirror ended.
    STOP("stops");

    public static final long NO_OFFSET = -1;

    private static final String GROUP_PREFIX = "__odradek_mirror_";

    private final String groupId;

    MirrorNote(String suffix) {
        this.groupId = GROUP_PREFIX + suffix;
    }

    public String groupId() {
        return groupId;
    }

    /// Whether the group is reserved for notes.
    public static boolean isNoteGroup(String groupId) {
        return groupId.startsWith(GROUP_PREFIX);
    }
}
