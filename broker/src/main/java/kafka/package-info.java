/// Provides the class name by which scripts and operators find a Kafka node among the Java
/// processes of a machine.
///
/// Threads: none.
@NullMarked
package kafka;

import org.jspecify.annotations.NullMarked;
