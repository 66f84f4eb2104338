package dev.odradek.compat.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A stand-in for systemd, which a test cannot run, on a [Machine] with one service.
///
/// It verifies the unit with `systemd-analyze`, runs the last `ExecStart` of the unit and its
/// drop-ins, and requires that the exit status after SIGTERM is the unit's `SuccessExitStatus`. As
/// with systemd, a start does not wait for the node, and a stop does. The shell variable `service`
/// holds the ID of the latest process.
public final class Systemd {
    /// The file with the output of the latest start, as a word for the shell.
    public static final String JOURNAL = "\"$LOG_DIR/kafkaServer.out\"";

    private static final String SYSTEMCTL =
            """
            unit_setting() { cat "$1" "$1".d/*.conf 2>/dev/null | sed -n "s/^$2=//p" | tail -n 1; }
            systemctl() {
              local name=%s unit='%s' journal=%s status=0 variables
              case $* in
                daemon-reload)
                  status=$(systemd-analyze verify "$unit" 2>&1) && [ -z "$status" ] && return
                  echo "$status"
                  return 1
                  ;;
                "start $name" | "enable --now $name")
                  variables=$(unit_setting "$unit" EnvironmentFile)
                  : >"$journal"
                  (set -a; . "${variables:-/dev/null}"; exec $(unit_setting "$unit" ExecStart)) >>"$journal" 2>&1 &
                  service=$!
                  ;;
                "stop $name" | "disable --now $name")
                  [ -n "${service:-}" ] || return 0
                  kill "$service"
                  wait "$service" || status=$?
                  grep -qx "SuccessExitStatus=$status" "$unit" || { cat "$journal"; echo "exited with $status"; return 1; }
                  ;;
                "restart $name")
                  systemctl stop $name || return
                  systemctl start $name
                  ;;
                *) return 1 ;;
              esac
            }
            """;

    private Systemd() {}

    /// Writes `<name>.service` to the directory `units`, and defines `systemctl` for that service.
    public static void install(Machine machine, Path units, String name, String unit)
            throws IOException {
        Path file = Files.createDirectories(units).resolve(name + ".service");
        Files.writeString(file, unit);
        machine.succeeds(SYSTEMCTL.formatted(name, file, JOURNAL));
    }
}
