package dev.odradek.broker.telemetry;

import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.wire.codec.Uuid;

/// One push of metrics from a client.
///
/// @param terminating whether the client is shutting down and this is its last push
/// @param intervalMs the client's push interval
/// @param metrics a decompressed OpenTelemetry `MetricsData` in protobuf; must not be modified
public record Push(
        RequestContext request,
        Uuid clientInstanceId,
        boolean terminating,
        int intervalMs,
        byte[] metrics) {}
