/// A program that runs on Apache Flink's class path. Its only interface is its command line.
@NullMarked
package dev.odradek.compat.flink;

import org.jspecify.annotations.NullMarked;
