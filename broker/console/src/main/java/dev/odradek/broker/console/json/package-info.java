/// The JSON of the console API: request input, paging and errors.
@NullMarked
package dev.odradek.broker.console.json;

import org.jspecify.annotations.NullMarked;
