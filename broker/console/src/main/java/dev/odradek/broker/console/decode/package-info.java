/// Converts binary keys and values to JSON for the console. Start with `RecordDecoders`.
@NullMarked
package dev.odradek.broker.console.decode;

import org.jspecify.annotations.NullMarked;
