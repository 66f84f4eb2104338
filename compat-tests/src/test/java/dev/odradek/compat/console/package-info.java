/// The web console in a browser, against one node and against a cluster.
@NullMarked
package dev.odradek.compat.console;

import org.jspecify.annotations.NullMarked;
