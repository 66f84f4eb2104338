/// Runs the balancer in the active controller: collects the planner's input, and turns its moves
/// into ordinary reassignments and elections.
@NullMarked
package dev.odradek.controller.balance;

import org.jspecify.annotations.NullMarked;
