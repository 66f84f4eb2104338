package dev.odradek.broker.dispatch;

import dev.odradek.wire.codec.Uuid;

/// Identifies a partition in a fetch request: by topic ID from version 13 on, by topic name in
/// earlier versions.
///
/// @param topicId [Uuid#ZERO] if the request used the topic name
/// @param topic empty if the request used the topic ID
public record FetchKey(Uuid topicId, String topic, int partition) {}
