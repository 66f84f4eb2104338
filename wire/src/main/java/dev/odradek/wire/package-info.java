/// The definitions of the Kafka protocol: API keys and their properties, error codes, internal
/// topic names, and request and response framing. The message classes are generated into sibling
/// packages. This package owns no files.
///
/// All types in this package are immutable and thread-safe.
@NullMarked
package dev.odradek.wire;

import org.jspecify.annotations.NullMarked;
