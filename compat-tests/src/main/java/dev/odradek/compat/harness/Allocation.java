package dev.odradek.compat.harness;

/// Reads a JVM's total heap allocation over JMX. Attaching adds memory and threads to the process,
/// so this must be the last measurement.
public final class Allocation implements AutoCloseable {
    private final MBeans beans;

    public Allocation(long pid) {
        beans = new MBeans(pid);
    }

    /// Returns the bytes allocated so far by all threads, including terminated threads.
    public long bytes() {
        return beans.number("java.lang:type=Threading", "TotalThreadAllocatedBytes");
    }

    @Override
    public void close() {
        beans.close();
    }
}
