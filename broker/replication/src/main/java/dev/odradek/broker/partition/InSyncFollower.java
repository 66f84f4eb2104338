package dev.odradek.broker.partition;

/// The leader's view of an in-sync follower at one moment.
///
/// @param sinceCaughtUpMs the time since the follower last had all of the leader's records
public record InSyncFollower(int brokerId, long logEndOffset, long sinceCaughtUpMs) {}
