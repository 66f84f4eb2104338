package dev.odradek.groups.classic;

import dev.odradek.groups.shard.CoordinatorResult;

/// The faulty methods that planted bugs call instead of the correct ones.
final class PlantedSessions {
    private PlantedSessions() {}

    static void expireAtOnce(ClassicGroup group, ClassicMember member, CoordinatorResult result) {
        ClassicSessions.extend(group, member.memberId(), 0, result);
    }
}
