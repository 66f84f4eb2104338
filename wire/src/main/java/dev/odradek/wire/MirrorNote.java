package dev.odradek.wire;

/// The facts that `odradek-mirror.sh` stores about a partition of the target. A note is the
/// metadata of a commit of offset -1, which means "no offset". Any broker stores it, it is deleted
/// with its topic, and it expires like an offset. Each kind has its own group, so that its writer
/// never overwrites another kind.
public enum MirrorNote {
    /// An [OffsetsCopy], in partition 0 of each mirror.
    OFFSETS_COPY("__odradek_mirror_offsets"),
    /// The halt or the hanging transactions for which group offsets do not wait.
    WAIVER("__odradek_mirror_waivers"),
    /// The offset at which the copy of a stopped mirror ended.
    STOP("__odradek_mirror_stops");

    public static final long NO_OFFSET = -1;

    private final String groupId;

    MirrorNote(String groupId) {
        this.groupId = groupId;
    }

    public String groupId() {
        return groupId;
    }

    /// Whether the group holds notes, and no offsets.
    public static boolean isNoteGroup(String groupId) {
        return groupId.equals(OFFSETS_COPY.groupId)
                || groupId.equals(WAIVER.groupId)
                || groupId.equals(STOP.groupId);
    }
}
