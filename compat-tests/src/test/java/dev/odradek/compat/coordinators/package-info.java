/// Consumer groups, share groups and transactions while clients and nodes are killed.
@NullMarked
package dev.odradek.compat.coordinators;

import org.jspecify.annotations.NullMarked;
