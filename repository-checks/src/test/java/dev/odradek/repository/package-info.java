/// Checks the repository as a whole: its architecture, its build and the scripts of CI.
@NullMarked
package dev.odradek.repository;

import org.jspecify.annotations.NullMarked;
