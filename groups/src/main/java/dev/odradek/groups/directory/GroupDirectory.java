package dev.odradek.groups.directory;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.shard.UndoCounter;
import dev.odradek.groups.shard.UndoLog;
import dev.odradek.groups.shard.UndoMap;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// All groups of a shard, by group ID.
@OwnedBy("coordinator queue")
public final class GroupDirectory {
    private final UndoMap<String, Group> groups;
    private final UndoCounter heapBytes;

    public GroupDirectory(UndoLog undo) {
        groups = new UndoMap<>(undo);
        heapBytes = new UndoCounter(undo);
    }

    public @Nullable Group get(String groupId) {
        return groups.get(groupId);
    }

    /// Adds a group, replacing any group with the same ID.
    public void put(Group group) {
        heapBytes.add(heapBytes(group) - heapBytes(groups.put(group.groupId(), group)));
    }

    public void remove(String groupId) {
        heapBytes.add(-heapBytes(groups.remove(groupId)));
    }

    /// Estimates the heap of the groups, without their members and offsets.
    public long heapBytes() {
        return heapBytes.get();
    }

    private static long heapBytes(@Nullable Group group) {
        if (group == null) {
            return 0;
        }
        int emptyBytes =
                switch (group.type()) {
                    case CLASSIC -> 550;
                    case SHARE -> 1_000;
                    case CONSUMER -> 1_300;
                    case STREAMS -> 2_300;
                };
        return emptyBytes + 2L * group.groupId().length();
    }

    /// Returns a copy, so the caller may modify the directory while iterating.
    public Collection<Group> all() {
        return List.copyOf(groups.view().values());
    }
}
