package dev.odradek.broker.config.admin;

import org.jspecify.annotations.Nullable;

/// One operation of IncrementalAlterConfigs.
///
/// @param name the setting name
/// @param operation the operation to apply
/// @param value the value to set, append or subtract; null only for a delete
public record ConfigChange(String name, Operation operation, @Nullable String value) {

    /// The operations, in the order of their protocol codes.
    public enum Operation {
        SET,
        DELETE,
        /// Adds entries to a list.
        APPEND,
        /// Removes entries from a list.
        SUBTRACT;

        /// Returns the operation with this code, or null if the code is unknown.
        public static @Nullable Operation of(byte code) {
            return code >= 0 && code < values().length ? values()[code] : null;
        }
    }
}
