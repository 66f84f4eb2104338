package dev.odradek.groups.streams;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A new or changed member whose records are not applied to its group yet.
///
/// @param previousId the ID under which the group knows the member. It differs from the member's ID
///   if a static member returns after a restart
record MemberUpdate(StreamsMember member, String previousId) {
    /// Returns the members that the group will have, this one last.
    List<StreamsMember> membersOf(StreamsGroup group) {
        var members = new ArrayList<>(group.members());
        members.removeIf(each ->
                each.memberId().equals(previousId) || each.memberId().equals(member.memberId()));
        members.add(member);
        return members;
    }

    /// Returns the target assignment that a member will have, or null if it has none.
    @Nullable TaskSet target(StreamsGroup group, String memberId) {
        return group.target(memberId.equals(member.memberId()) ? previousId : memberId);
    }
}
