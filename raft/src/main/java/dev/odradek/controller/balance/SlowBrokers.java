package dev.odradek.controller.balance;

import dev.odradek.base.check.OwnedBy;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/// The slow brokers that the active controller knows of.
@OwnedBy("the controller's queue")
public final class SlowBrokers {
    private final SortedSet<Integer> slow = new TreeSet<>();

    /// Returns an immutable snapshot of the brokers that must not receive replicas or leaderships.
    public SortedSet<Integer> brokers() {
        return Collections.unmodifiableSortedSet(new TreeSet<>(slow));
    }
}
