/// Runs many seeds for `bin/odradek-simulate.sh`, reports what they have tested, and shrinks those
/// that fail.
@NullMarked
package dev.odradek.broker.simulation.sweep;

import org.jspecify.annotations.NullMarked;
