package dev.odradek.controller.config;

import org.jspecify.annotations.Nullable;

/// One operation of IncrementalAlterConfigs, or one value of AlterConfigs.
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

    /// Whether the operation applies only to a setting that takes a list.
    public boolean editsList() {
        return operation == Operation.APPEND || operation == Operation.SUBTRACT;
    }

    /// Returns the value after this change, or null if it is deleted.
    ///
    /// @param before the value in effect; for a list that is not set, its default
    public @Nullable String applyTo(@Nullable String before) {
        return switch (operation) {
            case SET -> value;
            case DELETE -> null;
            case APPEND -> ListEdit.append(before, value);
            case SUBTRACT -> ListEdit.subtract(before, value);
        };
    }
}
