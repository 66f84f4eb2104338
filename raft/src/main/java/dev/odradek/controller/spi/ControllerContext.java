package dev.odradek.controller.spi;

import dev.odradek.wire.Principal;

/// The origin of a controller request.
///
/// @param apiVersion the request's version
/// @param principal the requesting principal
/// @param clientId the client ID; empty if the client sent none
/// @param isForwarded whether a broker forwarded the request, after the checks that only a broker
///   can make
/// @param isLocal whether the request came from this process. If a local broker uses this node's
///   ID, any earlier process with that ID must have exited.
public record ControllerContext(
        short apiVersion,
        Principal principal,
        String clientId,
        boolean isForwarded,
        boolean isLocal) {

    /// Returns the context of a request that this process sends to itself.
    public static ControllerContext local(int apiVersion) {
        return new ControllerContext((short) apiVersion, Principal.ANONYMOUS, "", true, true);
    }
}
