/// Tests of the cost and the memory of a node with many items.
@NullMarked
package dev.odradek.broker.sizes;

import org.jspecify.annotations.NullMarked;
