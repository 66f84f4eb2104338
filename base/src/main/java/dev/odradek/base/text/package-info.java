/// Safe logging and matching of untrusted text, and the names and levels of loggers.
///
/// Threads: each instance is used by one thread.
@NullMarked
package dev.odradek.base.text;

import org.jspecify.annotations.NullMarked;
