/// Finds, creates and closes the plug-ins named in the configuration, which implement Apache
/// Kafka's interfaces. Each is adapted to an interface of the package that uses it, so the rest of
/// the node never sees Kafka's classes, and a startup without plug-ins never loads them.
///
/// Files: Apache Kafka's jars, and the jars that users add to the class path.
///
/// Threads: any.
@NullMarked
package dev.odradek.broker.plugin;

import org.jspecify.annotations.NullMarked;
