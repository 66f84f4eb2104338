/// Simulates whole metadata quorums under seeded faults, using the production classes from request
/// framing down to the files.
@NullMarked
package dev.odradek.raft.simulation;

import org.jspecify.annotations.NullMarked;
