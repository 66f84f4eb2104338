/// Handlers for classic, consumer and streams groups, and for committed offsets.
@NullMarked
package dev.odradek.broker.request.group;

import org.jspecify.annotations.NullMarked;
