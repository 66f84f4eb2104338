/// Faulty methods that the simulation plants in the log's classes.
@NullMarked
package dev.odradek.log;

import org.jspecify.annotations.NullMarked;
