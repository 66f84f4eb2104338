package dev.odradek.log.remote;

import dev.odradek.wire.codec.Uuid;
import java.util.Collection;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.TreePSet;

/// The remote segments of one partition that are not completely deleted. They may overlap, and may
/// hold records of a leader whose log was later truncated. Immutable; a change costs O(log n).
public final class RemoteSegments {
    private static final Comparator<RemoteSegment> ORDER =
            Comparator.comparingLong(RemoteSegment::startOffset).thenComparing(RemoteSegment::id);

    public static final RemoteSegments EMPTY =
            new RemoteSegments(HashTreePMap.empty(), TreePSet.empty(ORDER));

    private final PMap<Uuid, RemoteSegment> byId;
    private final TreePSet<RemoteSegment> ordered;

    private RemoteSegments(PMap<Uuid, RemoteSegment> byId, TreePSet<RemoteSegment> ordered) {
        this.byId = byId;
        this.ordered = ordered;
    }

    /// Adds or replaces a segment, or removes it if its deletion has finished.
    public RemoteSegments with(RemoteSegment segment) {
        RemoteSegment before = byId.get(segment.id());
        TreePSet<RemoteSegment> others = before == null ? ordered : ordered.minus(before);
        return segment.state() == SegmentState.DELETE_FINISHED
                ? new RemoteSegments(byId.minus(segment.id()), others)
                : new RemoteSegments(byId.plus(segment.id(), segment), others.plus(segment));
    }

    public @Nullable RemoteSegment get(Uuid id) {
        return byId.get(id);
    }

    /// Returns the segments in every state, ordered by start offset.
    public Collection<RemoteSegment> all() {
        return ordered;
    }

    public boolean isEmpty() {
        return byId.isEmpty();
    }
}
