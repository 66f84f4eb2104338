package dev.odradek.groups;

import dev.odradek.groups.classic.ClassicGroupSettings;
import dev.odradek.groups.consumer.ConsumerGroupSettings;
import dev.odradek.groups.offsets.CommittedOffsetSettings;
import dev.odradek.groups.share.ShareSettings;
import dev.odradek.groups.streams.StreamsSettings;

/// The broker settings that apply to groups.
public record GroupCoordinatorSettings(
        ClassicGroupSettings classic,
        ConsumerGroupSettings consumer,
        ShareSettings share,
        StreamsSettings streams,
        CommittedOffsetSettings offsets) {}
