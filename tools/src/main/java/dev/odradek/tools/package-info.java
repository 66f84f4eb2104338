/// Programs that use Apache Kafka's own tools and clients. Two of them are the training runs for
/// the AOT caches of the tools and of a node.
///
/// Owns no state or files.
@NullMarked
package dev.odradek.tools;

import org.jspecify.annotations.NullMarked;
