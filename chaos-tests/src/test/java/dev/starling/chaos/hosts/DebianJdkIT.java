package dev.starling.chaos.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The JDK that {@code bin/setup} gives Debian 12 follows Debian 13's updates. */
@Tag("packages")
@Tag("long")
class DebianJdkIT {
  @Test
  void todaysJdkLinksARuntimeThatNeedsNoNewerGlibcThanDebian12Has(@TempDir Path folder) {
    Needs.need(Files.exists(Path.of("/usr/bin/apt-get")), "this machine has no apt");
    Shell shell = Shell.in(folder);

    shell.run(
        """
        export JAVA_HOME=$PWD/jdk
        "$1/bin/lib/debian-jdk" jdk
        "$1/bin/lib/image-runtime" "$(dpkg --print-architecture)" "$HOSTTYPE-linux-gnu" \\
          "$JAVA_HOME" "$PWD/runtime" runtime.json
        """,
        Needs.home());

    assertThat(shell.run("LD_BIND_NOW=1 runtime/bin/java --version")).startsWith("openjdk 25");
    assertThat(shell.run("readelf --version-info runtime/lib/{*.so,server/*.so,jspawnhelper}"))
        .doesNotContainPattern("GLIBC_2\\.(3[7-9]|[4-9]\\d)");
  }
}
