package dev.odradek.balance;

/// Explains why a goal cannot be reached at present.
///
/// @param brokerId the broker concerned, or -1 if there is no single one
/// @param partitions the number of affected partitions
/// @param needsOperator false if waiting is expected to remove the obstacle
/// @param explanation describes the cause and what the operator can do
public record Obstacle(
        Goal goal, int brokerId, int partitions, boolean needsOperator, String explanation) {}
