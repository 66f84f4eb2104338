/// Malformed requests that no stock client sends, and the responses that Apache Kafka and Odradek
/// return to them.
@NullMarked
package dev.odradek.compat.hostile;

import org.jspecify.annotations.NullMarked;
