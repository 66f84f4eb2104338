/// `odradek-verify.sh`, which checks the directories of a stopped node without changing them.
/// `docs/reference/verify.md` documents its output.
@NullMarked
package dev.odradek.broker.verify;

import org.jspecify.annotations.NullMarked;
