package dev.odradek.sim;

/// Models how Linux tracks failed write-backs for a file or file system (`errseq_t`). A failure is
/// reported once to each descriptor, but never to one that was opened after the failure had been
/// reported to another.
final class FailedWrites {
    private int count;
    private boolean reported = true;

    void add() {
        count++;
        reported = false;
    }

    /// Returns the failure count that a descriptor opened now is considered to have seen.
    int seenAtOpen() {
        return reported ? count : count - 1;
    }

    /// Returns whether there is a failure that a descriptor has not seen.
    boolean hasUnseen(int seen) {
        return seen != count;
    }

    /// Marks the failures as reported to a descriptor.
    ///
    /// @return the failure count that the descriptor has now seen
    int report() {
        reported = true;
        return count;
    }
}
