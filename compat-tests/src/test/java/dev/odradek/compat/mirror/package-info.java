/// Moves from Apache Kafka to Odradek with `odradek-mirror.sh`.
@NullMarked
package dev.odradek.compat.mirror;

import org.jspecify.annotations.NullMarked;
