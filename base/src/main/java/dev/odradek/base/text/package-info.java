/// Safe logging and matching of untrusted text, digests, and the names and levels of loggers.
///
/// [dev.odradek.base.text.BoundedRegexMatcher] and [dev.odradek.base.text.MeteredText] are not
/// thread-safe; the other types are.
@NullMarked
package dev.odradek.base.text;

import org.jspecify.annotations.NullMarked;
