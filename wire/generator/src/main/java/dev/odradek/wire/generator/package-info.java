/// Generates Java sources from Kafka's message definitions; runs only in the build of `wire`.
/// [Generator] is the entry point: [KafkaSchemaReader] reads the definitions, [VersionTable] states
/// the implemented API versions, each `*Source` class writes one kind of file, and [OutputFolder]
/// leaves unchanged files untouched. This package owns the files in its output folder.
///
/// The generator is single-threaded.
@NullMarked
package dev.odradek.wire.generator;

import org.jspecify.annotations.NullMarked;
