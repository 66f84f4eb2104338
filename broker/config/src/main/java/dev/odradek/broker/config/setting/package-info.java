/// The definition of a setting: its name, type, default, bounds, unit and update mode.
/// `config.table` declares the settings with these types.
@NullMarked
package dev.odradek.broker.config.setting;

import org.jspecify.annotations.NullMarked;
