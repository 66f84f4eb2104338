/// Dynamic configuration and quotas, changed on a running node.
@NullMarked
package dev.odradek.compat.settings;

import org.jspecify.annotations.NullMarked;
