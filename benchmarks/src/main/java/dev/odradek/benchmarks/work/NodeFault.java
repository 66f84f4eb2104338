package dev.odradek.benchmarks.work;

import dev.odradek.compat.harness.Member;
import dev.odradek.compat.link.Links;
import java.time.Duration;

/// The fault that a [SickNode] injects into one node.
public enum NodeFault {
    /// Reaches clients, but no other node.
    ISOLATED,
    /// SIGSTOP.
    FROZEN,
    /// Its round trips to the other nodes take a second longer. With much more, it is fenced.
    SLOW,
    /// SIGKILL.
    KILLED,
    /// SIGTERM.
    STOPPED;

    /// Whether the nodes must reach each other through [Links]. Others do without them, because a
    /// relay would accept the connections that the port of an exited node refuses.
    boolean needsLinks() {
        return this == ISOLATED || this == SLOW;
    }

    void begin(Member victim, Links links) {
        switch (this) {
            case ISOLATED -> links.isolate(victim);
            case FROZEN -> victim.pause();
            case SLOW -> links.delay(victim, Duration.ofMillis(500));
            case KILLED -> victim.kill();
            case STOPPED -> victim.stop();
        }
    }

    /// A node that has exited is not started again.
    void end(Member victim, Links links) {
        links.heal();
        if (this == FROZEN) {
            victim.resume();
        }
    }
}
