package dev.odradek.groups.share;

import dev.odradek.groups.heartbeat.HeartbeatMember;
import dev.odradek.groups.heartbeat.MemberEpochs;
import dev.odradek.wire.codec.Uuid;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A member of a share group.
///
/// @param epoch of the target assignment that it follows; -1 when it is leaving
/// @param previousEpoch the one before
/// @param assigned partitions by topic
record ShareMember(
        String memberId,
        Profile profile,
        int epoch,
        int previousEpoch,
        Map<Uuid, Set<Integer>> assigned)
        implements HeartbeatMember {

    /// What a member says of itself.
    ///
    /// @param clientHost as Kafka words it: `/127.0.0.1`
    /// @param topics that it reads
    record Profile(
            @Nullable String rackId, String clientId, String clientHost, Set<String> topics) {
        /// Of a member that has not said anything yet.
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
