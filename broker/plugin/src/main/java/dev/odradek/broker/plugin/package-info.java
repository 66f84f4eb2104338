/// Classes of the user's with Apache Kafka's interfaces, which settings name: how they are found,
/// made and closed. Each becomes a part that another package asks for by an interface of its own,
/// so that nothing else of a node sees Kafka's classes, or waits for them at a start that names
/// none.
///
/// Files: Apache Kafka's jars, and those that users put on the class path.
///
/// Threads: any.
@NullMarked
package dev.odradek.broker.plugin;

import org.jspecify.annotations.NullMarked;
