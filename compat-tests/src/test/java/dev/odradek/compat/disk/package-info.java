/// Log directories that fill up or fail, replica moves between them, and the loop devices on which
/// tests cause disk faults.
@NullMarked
package dev.odradek.compat.disk;

import org.jspecify.annotations.NullMarked;
