package dev.odradek.sim.planted;

/// Stands in for production code in [PlantedBugSuiteTest].
final class Account {
    private long balance;

    void deposit(long amount) {
        balance += amount;
    }

    void withdraw(long amount) {
        if (!exceedsBalance(amount)) {
            balance -= amount;
        }
    }

    boolean exceedsBalance(long amount) {
        return amount > balance;
    }

    long balance() {
        return balance;
    }
}
