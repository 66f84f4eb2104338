/// Compares requests that are sent ahead with the same requests sent one at a time. Start with
/// `RequestSequenceTest`.
@NullMarked
package dev.odradek.broker.simulation.sequence;

import org.jspecify.annotations.NullMarked;
