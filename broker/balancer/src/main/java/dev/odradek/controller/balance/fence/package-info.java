/// Fences a frozen broker before its session expires.
@NullMarked
package dev.odradek.controller.balance.fence;

import org.jspecify.annotations.NullMarked;
