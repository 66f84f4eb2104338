package dev.odradek.groups.assignor;

import dev.odradek.wire.codec.Uuid;
import java.util.Map;
import java.util.Set;

/// Assigns the partitions of a group's subscribed topics to its members.
public interface Assignor {
    /// Returns the name by which members and settings select this assignor.
    String name();

    /// @return partitions by member ID and topic ID; a member without an entry gets no partitions
    Map<String, Map<Uuid, Set<Integer>>> assign(GroupSpec group);
}
