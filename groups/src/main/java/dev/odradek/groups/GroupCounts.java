package dev.odradek.groups;

import dev.odradek.groups.directory.GroupType;
import java.util.Map;

/// The number of groups and committed offsets in a shard.
///
/// @param groups group counts by type, then by state name as ListGroups reports it
public record GroupCounts(Map<GroupType, Map<String, Integer>> groups, int offsets) {}
