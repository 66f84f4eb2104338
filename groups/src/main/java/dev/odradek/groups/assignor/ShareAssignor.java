package dev.odradek.groups.assignor;

import dev.odradek.wire.codec.Uuid;
import java.util.Map;
import java.util.Set;

/// Assigns the partitions of a share group's topics to its members. A partition may be assigned to
/// several members.
public interface ShareAssignor {
    /// The built-in assignor. See [SimpleAssignor].
    ShareAssignor SIMPLE =
            new ShareAssignor() {
                @Override
                public String name() {
                    return SimpleAssignor.NAME;
                }

                @Override
                public Map<String, Map<Uuid, Set<Integer>>> assign(
                        GroupSpec group, Map<Uuid, Set<Integer>> assignable) {
                    return SimpleAssignor.assign(group, assignable);
                }
            };

    /// Returns the name that ShareGroupDescribe reports.
    String name();

    /// @param assignable the partitions whose share state is initialized, by topic; no others may
    ///   be assigned
    /// @return partitions by member ID and topic ID; a member without an entry gets no partitions
    Map<String, Map<Uuid, Set<Integer>>> assign(
            GroupSpec group, Map<Uuid, Set<Integer>> assignable);
}
