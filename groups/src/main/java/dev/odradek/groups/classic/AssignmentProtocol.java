package dev.odradek.groups.classic;

import java.util.Arrays;

/// An assignment protocol that a member supports, with the member's metadata for it.
///
/// @param name the protocol name, such as `range`
/// @param metadata opaque bytes, such as a consumer's subscription; must not be modified
public record AssignmentProtocol(String name, byte[] metadata) {
    @Override
    public boolean equals(Object other) {
        return other instanceof AssignmentProtocol that
                && name.equals(that.name)
                && Arrays.equals(metadata, that.metadata);
    }

    @Override
    public int hashCode() {
        return 31 * name.hashCode() + Arrays.hashCode(metadata);
    }
}
