/// Safe logging and matching of untrusted text, and the names and levels of loggers.
///
/// A [dev.odradek.base.text.BoundedRegexMatcher] is not thread-safe; the other types are.
@NullMarked
package dev.odradek.base.text;

import org.jspecify.annotations.NullMarked;
