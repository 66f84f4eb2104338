/// Orders and tracks replica moves between the log directories of a broker.
@NullMarked
package dev.odradek.controller.balance.directory;

import org.jspecify.annotations.NullMarked;
