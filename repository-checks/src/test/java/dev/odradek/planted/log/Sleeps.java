package dev.odradek.planted.log;

/// Deliberately violates an architecture rule. See `ArchitectureTest`.
public final class Sleeps {
    private Sleeps() {}

    static void sleep() throws InterruptedException {
        Thread.sleep(1);
    }
}
