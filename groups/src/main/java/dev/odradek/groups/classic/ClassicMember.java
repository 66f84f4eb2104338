package dev.odradek.groups.classic;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.wire.message.JoinGroupResponse;
import dev.odradek.wire.message.SyncGroupResponse;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A member of a classic group.
@OwnedBy("coordinator queue")
final class ClassicMember {
    static final byte[] NO_ASSIGNMENT = new byte[0];

    /// The immutable identity of a member.
    ///
    /// @param instanceId the instance ID of a static member, or null for a dynamic member
    /// @param clientHost in Kafka's format, such as `/127.0.0.1`
    record Identity(
            String memberId, @Nullable String instanceId, String clientId, String clientHost) {
        Identity renamed(String newMemberId) {
            return new Identity(newMemberId, instanceId, clientId, clientHost);
        }
    }

    /// The parameters that a member sends with each JoinGroup.
    record JoinOptions(
            int rebalanceTimeoutMs, int sessionTimeoutMs, List<AssignmentProtocol> protocols) {
        JoinOptions {
            protocols = List.copyOf(protocols);
        }
    }

    private final Identity identity;
    private JoinOptions joinOptions;
    private byte[] assignment = NO_ASSIGNMENT;
    private @Nullable ResponseFuture<JoinGroupResponse> join;
    private @Nullable ResponseFuture<SyncGroupResponse> sync;

    /// Whether the member has yet to receive its ID in a JoinGroup response.
    private boolean isNew;

    ClassicMember(Identity identity, JoinOptions joinOptions) {
        this.identity = identity;
        this.joinOptions = joinOptions;
    }

    Identity identity() {
        return identity;
    }

    String memberId() {
        return identity.memberId();
    }

    @Nullable String instanceId() {
        return identity.instanceId();
    }

    boolean isStatic() {
        return identity.instanceId() != null;
    }

    JoinOptions joinOptions() {
        return joinOptions;
    }

    void joinOptions(JoinOptions newOptions) {
        joinOptions = newOptions;
    }

    byte[] assignment() {
        return assignment;
    }

    void assignment(byte[] bytes) {
        assignment = bytes;
    }

    /// Returns the pending JoinGroup response, or null if there is none.
    @Nullable ResponseFuture<JoinGroupResponse> join() {
        return join;
    }

    void join(@Nullable ResponseFuture<JoinGroupResponse> waiting) {
        join = waiting;
    }

    boolean awaitsJoin() {
        return join != null;
    }

    /// Returns the SyncGroup response that is waiting for the leader's assignment, or null if there
    /// is none.
    @Nullable ResponseFuture<SyncGroupResponse> sync() {
        return sync;
    }

    void sync(@Nullable ResponseFuture<SyncGroupResponse> waiting) {
        sync = waiting;
    }

    void isNew(boolean value) {
        isNew = value;
    }

    /// Returns whether the member is blocked on a response from the coordinator and therefore
    /// cannot send heartbeats.
    boolean isAwaitingResponse() {
        return !isNew && (join != null || sync != null);
    }

    byte[] metadata(String protocolName) {
        for (AssignmentProtocol protocol : joinOptions.protocols()) {
            if (protocol.name().equals(protocolName)) {
                return protocol.metadata();
            }
        }
        Invariant.check(false, "member %s does not support protocol %s", memberId(), protocolName);
        return NO_ASSIGNMENT;
    }

    /// Returns the member's preferred protocol among `candidates`, at least one of which it must
    /// support.
    String vote(Set<String> candidates) {
        for (AssignmentProtocol protocol : joinOptions.protocols()) {
            if (candidates.contains(protocol.name())) {
                return protocol.name();
            }
        }
        Invariant.check(
                false, "member %s supports none of the protocols %s", memberId(), candidates);
        return "";
    }
}
