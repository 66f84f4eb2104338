package dev.odradek.groups.assignor;

import dev.odradek.wire.codec.Uuid;
import java.util.Map;
import java.util.function.ToIntFunction;

/// The assignor's view of a group.
///
/// @param members members by ID; assignors iterate in the order of this map
/// @param isHomogeneous whether all members subscribe to the same topics
/// @param partitionCount the partition count of each subscribed topic
public record GroupSpec(
        Map<String, MemberSpec> members,
        boolean isHomogeneous,
        ToIntFunction<Uuid> partitionCount,
        Racks racks) {}
