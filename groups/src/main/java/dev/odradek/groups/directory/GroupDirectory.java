package dev.odradek.groups.directory;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.shard.UndoLog;
import dev.odradek.groups.shard.UndoMap;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// All groups of a shard, by group ID.
@OwnedBy("coordinator queue")
public final class GroupDirectory {
    private final UndoMap<String, Group> groups;

    public GroupDirectory(UndoLog undo) {
        groups = new UndoMap<>(undo);
    }

    public @Nullable Group get(String groupId) {
        return groups.get(groupId);
    }

    /// Adds a group, replacing any group with the same ID.
    public void put(Group group) {
        groups.put(group.groupId(), group);
    }

    public void remove(String groupId) {
        groups.remove(groupId);
    }

    /// Returns a copy, so the caller may modify the directory while iterating.
    public Collection<Group> all() {
        return List.copyOf(groups.view().values());
    }
}
