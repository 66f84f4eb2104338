package dev.odradek.sim.planted;

/// A change to the method bodies of one class, which a [Planting] applies. It adds and removes no
/// members, so the class can be edited while it is in use.
public interface ClassEdit {
    /// Returns the class to edit.
    Class<?> target();

    /// Returns the class file with this edit applied.
    byte[] applyTo(byte[] bytes);
}
