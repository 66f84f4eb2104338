/// Parsing of small JSON documents, some of which are untrusted.
///
/// Thread-safe.
@NullMarked
package dev.odradek.base.json;

import org.jspecify.annotations.NullMarked;
