package dev.odradek.groups.directory;

import org.jspecify.annotations.Nullable;

/// The member identity that an offset commit or fetch claims, which the group validates.
///
/// @param memberId empty if the caller is not a member; null if a fetch names no member
/// @param generationOrEpoch negative if the caller is not a member
/// @param apiVersion the version of the request
/// @param inTransaction whether the commit is transactional, in which case the caller need not name
///   a member
public record ClaimedMember(
        @Nullable String memberId,
        @Nullable String groupInstanceId,
        int generationOrEpoch,
        int apiVersion,
        boolean inTransaction) {
    /// Returns whether the caller claims to be a member of the group.
    public boolean claimsMembership() {
        return generationOrEpoch >= 0
                || (memberId != null && !memberId.isEmpty())
                || groupInstanceId != null;
    }
}
