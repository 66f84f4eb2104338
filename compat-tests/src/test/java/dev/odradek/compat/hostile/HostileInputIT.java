package dev.odradek.compat.hostile;

import dev.odradek.compat.harness.Node;

/// Checks Odradek's responses to hostile input.
class HostileInputIT extends HostileInputReplay {
    HostileInputIT() {
        super(Node.Kind.ODRADEK);
    }
}
