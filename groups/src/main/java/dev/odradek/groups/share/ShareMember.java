package dev.odradek.groups.share;

import dev.odradek.groups.heartbeat.HeartbeatMember;
import dev.odradek.groups.heartbeat.MemberEpochs;
import dev.odradek.wire.codec.Uuid;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A member of a share group.
///
/// @param epoch the target assignment epoch that the member has reached; -1 if it is leaving
/// @param previousEpoch the member's previous epoch
/// @param assigned the assigned partitions, by topic
record ShareMember(
        String memberId,
        Profile profile,
        int epoch,
        int previousEpoch,
        Map<Uuid, Set<Integer>> assigned)
        implements HeartbeatMember {

    /// The metadata that a member reports about itself.
    ///
    /// @param clientHost in Kafka's format, such as `/127.0.0.1`
    /// @param topics the subscribed topics
    record Profile(
            @Nullable String rackId, String clientId, String clientHost, Set<String> topics) {
        /// The profile of a member that has not reported anything yet.
        static final Profile UNKNOWN = new Profile(null, "", "", Set.of());
    }

    static ShareMember unknown(String memberId) {
        return new ShareMember(
                memberId, Profile.UNKNOWN, MemberEpochs.JOINING, MemberEpochs.LEAVING, Map.of());
    }

    ShareMember with(Profile newProfile) {
        return new ShareMember(memberId, newProfile, epoch, previousEpoch, assigned);
    }

    ShareMember with(int newEpoch, int newPreviousEpoch, Map<Uuid, Set<Integer>> newAssigned) {
        return new ShareMember(memberId, profile, newEpoch, newPreviousEpoch, newAssigned);
    }

    @Override
    public String clientHost() {
        return profile.clientHost();
    }
}
