/// The operations of the console API, in one class per resource.
@NullMarked
package dev.odradek.broker.console.api;

import org.jspecify.annotations.NullMarked;
