/// Remote storage for tests and benchmarks of tiered storage: an S3 server on the loopback
/// interface, and the plug-in with which Apache Kafka uses it.
@NullMarked
package dev.odradek.compat.store;

import org.jspecify.annotations.NullMarked;
