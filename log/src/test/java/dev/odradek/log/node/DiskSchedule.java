package dev.odradek.log.node;

import dev.odradek.sim.SimDisk;

/// A seeded sequence of operations on a simulated disk.
interface DiskSchedule {
    SimDisk disk();

    void run();
}
