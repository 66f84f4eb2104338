/// The planner, which pursues one goal after another on a projection of the cluster. Start reading
/// at [dev.odradek.balance.planner.Planner].
@NullMarked
package dev.odradek.balance.planner;

import org.jspecify.annotations.NullMarked;
