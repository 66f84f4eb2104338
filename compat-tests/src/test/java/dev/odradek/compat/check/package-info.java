/// `bin/odradek-check.sh`: it agrees with a real start, and is safe beside a running node.
@NullMarked
package dev.odradek.compat.check;

import org.jspecify.annotations.NullMarked;
