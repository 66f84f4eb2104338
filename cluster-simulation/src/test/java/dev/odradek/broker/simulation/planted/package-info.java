/// Bugs that are planted in the product to prove that the simulation finds them. See
/// `sim/planted-bugs.md`.
@NullMarked
package dev.odradek.broker.simulation.planted;

import org.jspecify.annotations.NullMarked;
