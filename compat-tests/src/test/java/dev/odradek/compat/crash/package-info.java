/// Durability and recovery after `kill -9` and after a power cut.
@NullMarked
package dev.odradek.compat.crash;

import org.jspecify.annotations.NullMarked;
