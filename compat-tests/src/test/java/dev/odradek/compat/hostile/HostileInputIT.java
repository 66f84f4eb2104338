package dev.odradek.compat.hostile;

import dev.odradek.compat.harness.Node;

/// Odradek responds to hostile input as the tables expect.
class HostileInputIT extends HostileInputReplay {
    HostileInputIT() {
        super(Node.Kind.ODRADEK);
    }
}
