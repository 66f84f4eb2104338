package dev.odradek.compat.traffic;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Member;

/// A fault that a test injects into a cluster node.
public enum NodeFault {
    /// `kill -9`. The node is restarted once the others continue without it.
    KILLED,
    /// SIGSTOP for longer than the broker session timeout, then SIGCONT.
    STOPPED,
    /// SIGTERM, and a restart after the node has exited.
    SHUT_DOWN;

    private static final long STOPPED_MS = 12_000;

    /// Injects the fault, and brings the node back once records are acknowledged without it.
    public void inject(Member member, Traffic traffic) {
        switch (this) {
            case KILLED -> {
                member.kill();
                traffic.awaitFlow();
                member.start();
            }
            case STOPPED -> {
                member.pause();
                Await.pauseMs(STOPPED_MS);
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
