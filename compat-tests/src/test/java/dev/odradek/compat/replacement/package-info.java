/// Mixed clusters of Apache Kafka and Odradek, and rolling replacement of one by the other.
@NullMarked
package dev.odradek.compat.replacement;

import org.jspecify.annotations.NullMarked;
