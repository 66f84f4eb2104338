package dev.odradek.broker.mirror.cli;

/// The problems that a [MirrorCheck] has found.
///
/// @param errors prevent mirroring
record CheckFindings(Problems errors, Problems warnings) {
    CheckFindings() {
        this(new Problems(), new Problems());
    }
}
