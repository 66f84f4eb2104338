package dev.odradek.groups.streams;

import dev.odradek.groups.shard.TimerKey;

/// The delay before a streams group's first assignment, in which more members can join.
public record InitialDelayTimer(String groupId) implements TimerKey {}
