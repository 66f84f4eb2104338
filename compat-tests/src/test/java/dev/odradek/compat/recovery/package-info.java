/// Compares what Odradek and Kafka serve from directories that operators and accidents have
/// changed.
@NullMarked
package dev.odradek.compat.recovery;

import org.jspecify.annotations.NullMarked;
