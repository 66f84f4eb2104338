/// The types that a node supplies to its controller: [ControllerSettings], the metadata [Quorum],
/// the [ConfigDefinitions] of dynamic configs, the plug-in points [TopicPolicy], [ConfigPolicy] and
/// [MutationQuotas], and the [ControllerContext] of each request. Checks report an [ApiError].
@NullMarked
package dev.odradek.controller.spi;

import org.jspecify.annotations.NullMarked;
