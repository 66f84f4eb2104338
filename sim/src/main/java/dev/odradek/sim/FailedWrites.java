package dev.odradek.sim;

/// Models how Linux tracks failed write-backs for a file or file system (`errseq_t`). A failure is
/// reported once to each descriptor, but never to one that was opened after the failure had been
/// reported to another.
final class FailedWrites {
    private int count;
    private boolean told = true;

    void add() {
        count++;
        told = false;
    }

    /// Returns the failure count that a descriptor opened now is considered to have seen.
    int toldAtOpening() {
        return told ? count : count - 1;
    }

    /// Returns whether there is a failure that a descriptor has not seen.
    boolean isNews(int toldBefore) {
        return toldBefore != count;
    }

    /// Marks the failures as reported to a descriptor.
    ///
    /// @return the failure count that the descriptor has now seen
    int tell() {
        told = true;
        return count;
    }
}
