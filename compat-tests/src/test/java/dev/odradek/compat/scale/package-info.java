/// A node with many partitions or many processors.
@NullMarked
package dev.odradek.compat.scale;

import org.jspecify.annotations.NullMarked;
