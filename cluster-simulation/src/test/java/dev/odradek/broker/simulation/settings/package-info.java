/// Tests that show what each setting does, on whole nodes in virtual time.
@NullMarked
package dev.odradek.broker.simulation.settings;

import org.jspecify.annotations.NullMarked;
