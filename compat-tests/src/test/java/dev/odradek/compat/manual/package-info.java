/// Tests that run the commands of the manual's operating pages against real nodes.
@NullMarked
package dev.odradek.compat.manual;

import org.jspecify.annotations.NullMarked;
