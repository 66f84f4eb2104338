package dev.odradek.broker.console.decode;

import org.jspecify.annotations.Nullable;

/// Decodes the records of one topic for one console request.
///
/// The methods never throw. They may wait briefly for the schema registry, so they must not be
/// called on an event loop. Used by one thread at a time.
public interface Decoding {
    /// Treats everything as plain data.
    Decoding NONE =
            new Decoding() {
                @Override
                public boolean mayDecode(byte firstByte) {
                    return false;
                }

                @Override
                public @Nullable Decoded key(byte[] key) {
                    return null;
                }

                @Override
                public @Nullable Decoded value(byte @Nullable [] key, byte[] value) {
                    return null;
                }
            };

    /// Returns false if data with this first byte is always plain, so that a search need not copy
    /// it.
    default boolean mayDecode(byte firstByte) {
        return true;
    }

    /// Returns null for plain data.
    @Nullable Decoded key(byte[] key);

    /// Returns null for plain data.
    ///
    /// @param key the record's key, which determines the type of the value in internal topics
    @Nullable Decoded value(byte @Nullable [] key, byte[] value);
}
