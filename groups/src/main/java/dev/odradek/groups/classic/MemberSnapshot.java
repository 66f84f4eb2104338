package dev.odradek.groups.classic;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A snapshot of a classic group member, used to convert a group to or from another type.
///
/// @param instanceId the instance ID of a static member, or null for a dynamic member
/// @param clientHost in Kafka's format, such as `/127.0.0.1`
/// @param assignment opaque bytes; must not be modified
public record MemberSnapshot(
        String memberId,
        @Nullable String instanceId,
        String clientId,
        String clientHost,
        int rebalanceTimeoutMs,
        int sessionTimeoutMs,
        List<AssignmentProtocol> protocols,
        byte[] assignment) {
    public MemberSnapshot {
        protocols = List.copyOf(protocols);
    }

    static MemberSnapshot of(ClassicMember member) {
        var identity = member.identity();
        var options = member.joinOptions();
        return new MemberSnapshot(
                identity.memberId(),
                identity.instanceId(),
                identity.clientId(),
                identity.clientHost(),
                options.rebalanceTimeoutMs(),
                options.sessionTimeoutMs(),
                options.protocols(),
                member.assignment());
    }

    ClassicMember toMember() {
        var member =
                new ClassicMember(
                        new ClassicMember.Identity(memberId, instanceId, clientId, clientHost),
                        new ClassicMember.JoinOptions(
                                rebalanceTimeoutMs, sessionTimeoutMs, protocols));
        member.assignment(assignment);
        return member;
    }
}
