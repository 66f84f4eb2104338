package dev.odradek.broker.telemetry;

import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.wire.codec.Uuid;

/// What a client has pushed.
///
/// @param terminating whether the client ends, and this is its last push
/// @param intervalMs how often it is asked to push
/// @param metrics an OpenTelemetry `MetricsData` in protobuf, decompressed; nobody changes it
public record Push(
        RequestContext request,
        Uuid clientInstanceId,
        boolean terminating,
        int intervalMs,
        byte[] metrics) {}
