/// The storage tool, `kafka-storage.sh`, which formats the directories of a node and reports their
/// content, and the directory checks that a node runs at startup.
///
/// Files written: `meta.properties` and `bootstrap.checkpoint` in each directory, and
/// `__cluster_metadata-0/00000000000000000000-0000000000.checkpoint` in the metadata directory of a
/// cluster with dynamic voters. All are byte for byte what Apache Kafka writes, except for the date
/// in `meta.properties`.
///
/// Threads: a single thread, either the tool's or the node's startup thread.
@NullMarked
package dev.odradek.broker.storage;

import org.jspecify.annotations.NullMarked;
