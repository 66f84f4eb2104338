/// What a node answers over HTTP: its metrics, and whether it is well.
@NullMarked
package dev.odradek.broker.console;

import org.jspecify.annotations.NullMarked;
