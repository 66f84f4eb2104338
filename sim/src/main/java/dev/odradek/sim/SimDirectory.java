package dev.odradek.sim;

import java.util.TreeMap;

/// A directory, with both its live entries and its durable entries.
final class SimDirectory extends SimNode {
    final TreeMap<String, SimNode> live = new TreeMap<>();
    final TreeMap<String, SimNode> durable = new TreeMap<>();

    SimDirectory(long id) {
        super(id);
    }
}
