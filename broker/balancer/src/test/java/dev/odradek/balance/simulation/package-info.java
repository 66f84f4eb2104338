/// Drives the planner alone through invented clusters: under seeded faults, and beside Kafka's tool
/// and an exact solver. The checks use none of the planner's code.
@NullMarked
package dev.odradek.balance.simulation;

import org.jspecify.annotations.NullMarked;
