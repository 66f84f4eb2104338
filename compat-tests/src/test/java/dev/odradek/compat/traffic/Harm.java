package dev.odradek.compat.traffic;

import dev.odradek.compat.harness.Member;

/// What a test does to a node of a cluster.
public enum Harm {
    /// `kill -9`; it is started again once the others go on without it.
    KILLED,
    /// SIGSTOP for longer than a broker's session, then SIGCONT.
    STOPPED,
    /// SIGTERM, and a new start once it has ended.
    SHUT_DOWN;

    private static final long STOPPED_MS = 12_000;

    /// Does it, and heals it when what is sent is acknowledged without the node.
    public void inflict(Member member, Traffic traffic) {
        switch (this) {
            case KILLED -> {
                member.kill();
                traffic.awaitFlow();
                member.start();
            }
            case STOPPED -> {
                member.pause();
                Writers.pauseMs(STOPPED_MS);
                traffic.awaitFlow();
                member.resume();
            }
            case SHUT_DOWN -> {
                member.stop();
                traffic.awaitFlow();
                member.start();
            }
        }
    }
}
