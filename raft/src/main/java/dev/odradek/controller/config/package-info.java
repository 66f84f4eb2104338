/// Settings that are stored in the metadata log: dynamic configs ([ConfigControl]), client quotas
/// ([QuotaControl]) and feature levels ([FeatureControl]). [EligibleLeaders] keeps eligible leader
/// replicas valid when `min.insync.replicas` changes.
///
/// Not thread-safe: used only on the controller's task queue.
@NullMarked
package dev.odradek.controller.config;

import org.jspecify.annotations.NullMarked;
