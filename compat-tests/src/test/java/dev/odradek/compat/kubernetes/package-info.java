/// The Helm chart: its templates, and its pods in a real Kubernetes cluster.
@NullMarked
package dev.odradek.compat.kubernetes;

import org.jspecify.annotations.NullMarked;
