/// The storage tool, `kafka-storage.sh`, which formats the directories of a node and reports their
/// content, and the directory checks that a node runs at startup.
///
/// Files written: `meta.properties` in each directory, and the files of `InitialMetadata` in the
/// metadata directory of a controller. All are byte for byte what Apache Kafka writes, except for
/// the date in `meta.properties`.
///
/// Threads: a single thread, either the tool's or the node's startup thread.
@NullMarked
package dev.odradek.broker.storage;

import org.jspecify.annotations.NullMarked;
