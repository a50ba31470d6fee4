package dev.starling.chaos.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The RPM promises to run with glibc 2.28. */
@Tag("packages")
@Tag("light")
class OldestGlibcIT {
  /** JNA and the foreign function API look these up by name, so no ELF file lists them. */
  @Test
  void eachFunctionThatJavaCallsIsOldEnough() {
    Shell shell = Shell.in(Needs.home());
    List<String> called =
        shell
            .run(
                """
                grep -rlE 'Native[.]register|downcallHandle' */src/main/java | grep -v ^chaos |
                  xargs grep -hzoP 'static native \\S+ \\K\\w+|(function|find\\w*)\\(\\s*"\\K\\w+' |
                  tr '\\0' '\\n'
                """)
            .lines()
            .toList();
    String old =
        shell.run(
            """
            readelf --wide --dyn-syms /usr/lib/$HOSTTYPE-linux-gnu/libc.so.6 |
              grep -oP '\\w+(?=@+GLIBC_2\\.(1?\\d|2[0-8])\\b)'
            """);
    assertThat(old.lines()).doesNotContain("gettid");
    assertThat(called).contains("prctl", "timerfd_create").isSubsetOf(old.lines().toList());
  }

  @Test
  void aFileThatNeedsANewerGlibcYieldsNoRpm(@TempDir Path folder) {
    Shell shell = Shell.in(folder);
    // JNA's library stands for an old program, and this machine's `true` for a new one.
    shell.run(
        """
        mkdir -p tree/{lib,runtime/bin}; built=$1/l2-speaker/target/starling
        cp "$built"/native/linux-${HOSTTYPE/_/-}/*.so tree/runtime/bin/java
        cp "$built"/lib/jna-*.jar tree/lib/
        """,
        Needs.home());
    assertThat(shell.run("\"$1/bin/lib/rpm-libraries\" tree", Needs.home()))
        .contains("libc.so.6()(64bit)");

    shell.run("\"$1/bin/jar\" cf tree/lib/new.jar -C /bin true", System.getProperty("java.home"));
    assertRefused(shell, "new.jar/true");
    shell.run("rm tree/lib/new.jar; cp /bin/true tree/runtime/bin/java");
    assertRefused(shell, "runtime/bin/java");
  }

  private static void assertRefused(Shell shell, String file) {
    Shell.Result result = shell.attempt("\"$1/bin/lib/package-rpm\" tree 1 new.rpm", Needs.home());
    assertThat(result.output()).contains(file + " needs GLIBC_", "Enterprise Linux 8 lacks");
    assertThat(result.code()).isEqualTo(3);
    assertThat(shell.folder().resolve("new.rpm")).doesNotExist();
  }
}
