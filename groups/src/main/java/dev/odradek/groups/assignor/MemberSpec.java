package dev.odradek.groups.assignor;

import dev.odradek.wire.codec.Uuid;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The assignor's view of a member.
///
/// @param instanceId the instance ID of a static member, or null for a dynamic member
/// @param topicIds the subscribed topics, all of which exist
/// @param assigned the member's partitions in the previous assignment, by topic; only share groups
///   assign a partition to several members
public record MemberSpec(
        @Nullable String instanceId, Set<Uuid> topicIds, Map<Uuid, Set<Integer>> assigned) {}
