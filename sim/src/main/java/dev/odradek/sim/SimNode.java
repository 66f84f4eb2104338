package dev.odradek.sim;

/// An inode: the file or directory that a directory entry refers to.
abstract sealed class SimNode permits SimFile, SimDirectory {
    // Unique on its disk.
    final long id;
    // Counts the changes to the live content, or to the entries of a directory.
    long version;

    SimNode(long id) {
        this.id = id;
    }
}
