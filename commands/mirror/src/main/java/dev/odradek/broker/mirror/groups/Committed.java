package dev.odradek.broker.mirror.groups;

import dev.odradek.wire.OffsetOrigin;
import java.util.Collection;

/// A committed offset.
///
/// @param leaderEpoch -1 if the commit had none, like those of a copier
/// @param origin known only on the target
public record Committed(long offset, String metadata, int leaderEpoch, OffsetOrigin origin) {
    /// No offset. Committing it removes an offset with the permission Read, which a mirror has.
    static final Committed NONE = new Committed(-1, "", -1);

    public Committed(long offset, String metadata, int leaderEpoch) {
        this(offset, metadata, leaderEpoch, OffsetOrigin.UNKNOWN);
    }

    /// Whether all these offsets of a group are copies. That proves that the group has not consumed
    /// on the target, so it may be moved back.
    public static boolean areCopies(Collection<Committed> offsets) {
        return offsets.stream().allMatch(Committed::isCopy);
    }

    /// Whether a consumer has certainly committed this offset. On the target, that shows that the
    /// group has moved there.
    public boolean isByConsumer() {
        return leaderEpoch >= 0;
    }

    boolean isCopy() {
        return origin == OffsetOrigin.COPY;
    }

    /// Returns this offset of the source as the target stores it.
    Committed toCopy() {
        return new Committed(offset, metadata, -1, OffsetOrigin.COPY);
    }
}
