/// Parsing of small JSON documents, some of which are untrusted.
///
/// Threads: any.
@NullMarked
package dev.odradek.base.json;

import org.jspecify.annotations.NullMarked;
