package dev.odradek.wire.codec;

/// Signals an attempt to read or write a message in a version that does not exist, or that cannot
/// represent its content.
public final class UnsupportedVersionException extends RuntimeException {

    public UnsupportedVersionException(String what) {
        super(what);
    }

    /// Creates the exception for a version that `message` does not have.
    public static UnsupportedVersionException version(String message, short version) {
        return new UnsupportedVersionException(message + " does not support version " + version);
    }

    /// Creates the exception for a field that is set and not ignorable, but does not exist in
    /// `version`.
    public static UnsupportedVersionException field(String field, short version) {
        return new UnsupportedVersionException(
                field + " is set, but version " + version + " cannot carry it");
    }

    /// Creates the exception for a field that is null but not nullable in `version`.
    public static UnsupportedVersionException absent(String field, short version) {
        return new UnsupportedVersionException(
                field + " is null, which version " + version + " cannot express");
    }
}
