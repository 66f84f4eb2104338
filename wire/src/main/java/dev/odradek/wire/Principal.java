package dev.odradek.wire;

import org.jspecify.annotations.Nullable;

/// The identity of a request's sender, as in Kafka's authorizers, ACLs and logs: a type, almost
/// always `User`, and a name, which may contain colons.
///
/// @param isByToken whether the client authenticated with a delegation token, in which case it may
///   not request another; ignored by `equals`
/// @param fingerprint distinguishes the principals of a custom principal builder that have the same
///   name but other attributes, such as a tenant; otherwise empty. Ignored by `equals`
public record Principal(String type, String name, boolean isByToken, String fingerprint) {
    /// The principal of unauthenticated clients.
    public static final Principal ANONYMOUS = new Principal("User", "ANONYMOUS");

    /// Creates a principal that has no attributes from a custom principal builder.
    public Principal(String type, String name, boolean isByToken) {
        this(type, name, isByToken, "");
    }

    /// Creates a principal that did not authenticate with a delegation token.
    public Principal(String type, String name) {
        this(type, name, false);
    }

    /// Parses `User:alice`. Text without a colon yields an empty type, which matches no real
    /// principal.
    public static Principal parse(String text) {
        int colon = text.indexOf(':');
        return colon < 0
                ? new Principal("", text)
                : new Principal(text.substring(0, colon), text.substring(colon + 1));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Principal that && type.equals(that.type) && name.equals(that.name);
    }

    @Override
    public int hashCode() {
        return 31 * type.hashCode() + name.hashCode();
    }

    /// Returns the form `User:alice`.
    @Override
    public String toString() {
        return type + ":" + name;
    }
}
