package dev.odradek.groups.heartbeat;

/// The epochs of a group and of its target assignment.
///
/// @param group increases with every change that requires a new target assignment
/// @param metadataHash the [TopicsHash] of the subscribed topics when `group` last increased
/// @param assignment the group epoch of the target assignment; -1 if that was deleted
/// @param assignedAtMs wall time of the target assignment; 0 if there was none
public record GroupEpochs(int group, long metadataHash, int assignment, long assignedAtMs) {
    public static final GroupEpochs INITIAL = new GroupEpochs(1, 0, 1, 0);

    public GroupEpochs withGroupEpoch(int newGroup, long newMetadataHash) {
        return new GroupEpochs(newGroup, newMetadataHash, assignment, assignedAtMs);
    }

    public GroupEpochs withAssignmentEpoch(int newAssignment, long nowMs) {
        return new GroupEpochs(group, metadataHash, newAssignment, nowMs);
    }
}
