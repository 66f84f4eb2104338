/// The input and the result of planning the reassignments that heal and balance a cluster.
///
/// Planning is a pure function of a [dev.odradek.balance.PlanInput]. It reads no clock, starts no
/// task and writes no record; the controller decides which moves of a [dev.odradek.balance.Plan] to
/// start.
@NullMarked
package dev.odradek.balance;

import org.jspecify.annotations.NullMarked;
