package dev.starling.chaos.hosts;

import dev.starling.chaos.Needs;
import java.nio.file.Path;
import java.util.List;

/** Prepares a Debian host for the RPM, which Debian's {@code rpm} then installs. */
final class RpmHost {
  /** A jar that only the earlier version has. */
  static final String OLD_JAR = "zz-obsolete.jar";

  /** The directives in use that systemd 239 knows. bin/lib/package-rpm lists the newer ones. */
  static final List<String> SYSTEMD_239 =
      List.of(
          """
          After AmbientCapabilities Description Documentation Environment ExecReload ExecStart
          ExecStop ExecStopPost KillMode LimitCORE Restart RestartSec RuntimeDirectory
          RuntimeDirectoryMode StartLimitIntervalSec StateDirectory TimeoutStartSec TimeoutStopSec
          OOMScoreAdjust Type WantedBy Wants WatchdogSec
          """
              .split("\\s"));

  private RpmHost() {}

  /** Tells rpm's database of this systemd, and of the names that Enterprise Linux provides. */
  static void declareSystemd(SystemdHost host, int version) {
    host.run(
        """
        cat >/tmp/system.spec <<END
        Name: systemd
        Version: $1
        Release: 1
        Summary: The names of the base system
        License: none
        Provides: /bin/sh bash coreutils glibc = 2.28 grep iproute util-linux
        Provides: $(printf '%s()(64bit) ' lib{c,m,stdc++}.so.6 lib{gcc_s,pcap,rt,z}.so.1 \\
          libdl.so.2 libpthread.so.0 ld-linux-{x86-64.so.2,aarch64.so.1})
        %description
        %files
        END
        rpmbuild -bb --quiet --define '_topdir /tmp/system' /tmp/system.spec
        rpm --upgrade /tmp/system/RPMS/*/systemd-$1-*.rpm
        """,
        version);
  }

  /** Builds the host's /tmp/earlier.rpm from the archive in {@code packages}. */
  static void buildEarlierVersion(SystemdHost host, Path packages, Path scratch) {
    Shell.in(scratch)
        .run(
            """
            mkdir tree; tar -C tree --strip-components=1 -xf "$2"/starling-*-linux-*.tar.gz
            cp tree/lib/jspecify-*.jar tree/lib/$3
            rm -f tree/starling.aot
            "$1/bin/lib/package-rpm" tree 0.0.1 "$4/tmp/earlier.rpm"
            """,
            Needs.home(),
            packages,
            OLD_JAR,
            host.root());
  }
}
