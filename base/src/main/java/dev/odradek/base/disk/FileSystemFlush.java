package dev.odradek.base.disk;

import java.io.Closeable;

/// Flushes all files of one file system with a single call.
///
/// A write-back error is reported once to each descriptor that was open when it occurred, and never
/// to a descriptor opened after another process has seen the error. [#watch] therefore opens a
/// descriptor and keeps it, so that no error is missed.
public interface FileSystemFlush extends Closeable {
    /// The implementation for systems without a reliable call, where each file must be flushed
    /// individually.
    FileSystemFlush NONE =
            new FileSystemFlush() {
                @Override
                public boolean flush() {
                    return false;
                }

                @Override
                public void close() {}
            };

    /// Starts tracking write-back errors, unless already started. The first call in a process takes
    /// tens of milliseconds, so startup should not wait for it.
    default void watch() {}

    /// Writes all dirty data of the file system to its device.
    ///
    /// @return whether everything written since [#watch] is guaranteed to be durable. Returns false
    ///   before [#watch], and if the file system does not report every error or has reported one.
    ///   The caller must then flush each file individually, which reveals whether that file is
    ///   affected
    boolean flush();

    @Override
    void close();
}
