package dev.odradek.testing;

/// Where a [TestCluster] keeps its data until it is closed.
public enum Storage {
    /// In memory, if the system has a memory-backed directory with enough space (`/dev/shm` on
    /// Linux); otherwise like [#FOLDER].
    MEMORY,
    /// In the temporary directory (`java.io.tmpdir`).
    FOLDER
}
