package dev.odradek.raft.core;

/// The reason why a voter set cannot be written yet.
///
/// @param reason the message for the operator
/// @param isFinal false if a response that is still expected may remove the obstacle
record VoterSetObstacle(String reason, boolean isFinal) {}
