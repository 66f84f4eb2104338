/// Speeds up the startup of Apache Kafka's own tools. They are run once in a single process, whose
/// JVM records the classes that it loaded and linked. The tools themselves are Kafka's.
///
/// Owns no state, files or threads.
@NullMarked
package dev.odradek.tools;

import org.jspecify.annotations.NullMarked;
