package dev.odradek.groups.heartbeat;

/// The epochs of a group and of its target assignment.
///
/// @param group the group epoch, which increases with every change that requires a new target
///   assignment
/// @param metadataHash the [TopicsHash] of the subscribed topics when `group` last increased
/// @param assignment the group epoch that the target assignment was computed for, or -1 if the
///   target assignment was deleted
/// @param assignedAtMs the wall-clock time at which the target assignment was computed, or 0 if no
///   time was recorded
public record GroupEpochs(int group, long metadataHash, int assignment, long assignedAtMs) {
    public static final GroupEpochs INITIAL = new GroupEpochs(1, 0, 1, 0);

    public GroupEpochs withGroupEpoch(int newGroup, long newMetadataHash) {
        return new GroupEpochs(newGroup, newMetadataHash, assignment, assignedAtMs);
    }

    public GroupEpochs withAssignmentEpoch(int newAssignment, long nowMs) {
        return new GroupEpochs(group, metadataHash, newAssignment, nowMs);
    }
}
