/// Compatibility of data directories: Apache Kafka and Odradek open, serve and compact what the
/// other wrote.
@NullMarked
package dev.odradek.compat.directory;

import org.jspecify.annotations.NullMarked;
