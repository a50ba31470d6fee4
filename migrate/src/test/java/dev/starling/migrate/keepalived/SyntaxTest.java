package dev.starling.migrate.keepalived;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How keepalived's files are read. */
class SyntaxTest {
  private static String vips(String lines) {
    return "vrrp_instance i {\nvirtual_ipaddress {\n" + lines.replace("; ", "\n") + "\n}\n}\n";
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          10.0.0.1 # 10.0.0.2; ! 10.0.0.3; 10.0.0.4!x        | 10.0.0.1, 10.0.0.4
          @a 10.0.0.1; @b 10.0.0.2; @^a 10.0.0.3; @^b 10.0.0.4 | 10.0.0.1, 10.0.0.4
          $A=10.${B}.0; $B=1; ${A}.1; $B=2; ${A}.1           | 10.1.0.1, 10.2.0.1
          $IF=@b; $IF 10.0.0.1; @a $X=10.0.0.2; $X           | 10.0.0.2
          $M= \\; $N=1 \\; 10.0.0.$N \\; $N=2 \\; 10.0.0.$N; $M | 10.0.0.1, 10.0.0.2
          ~SEQ(N, 2) 10.0.0.$N; ~SEQ(K, 9, -2, 6) 10.0.0.$K  | 10.0.0.1, 10.0.0.2, 10.0.0.9, 10.0.0.7
          ~SEQx(N, 0x1a, 0x1b) 2001:db8::$N                  | "2001:db8::1a", "2001:db8::1b"
          ~LST({A, B}, {1, 2}, {3, 4}) ~LST(C, 5) 10.${A}.${B}.$C | 10.1.2.5, 10.3.4.5
          {# note #}; {{ vip }}/24; ${UNSET}                 | <FILL-IN-ip-1>, <FILL-IN-ip-2>
          """)
  void linesAreExpandedAsKeepalivedDoes(String lines, String ips) {
    assertThat(ImportCheck.hosts(vips(lines)).settings()).contains("ips: [" + ips + "]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void encodingLineEndsAndBracesDoNotMatter(String encoding) {
    String text = "\ufeffvrrp_instance\u00a0i\r\n{\r\n\tvirtual_ipaddress{ 10.0.0.1 } }";
    MemoryFiles odd = new MemoryFiles(Map.of("f", text.getBytes(Charset.forName(encoding))));
    assertThat(ImportCheck.files(odd, "f"))
        .isEqualTo(ImportCheck.files(MemoryFiles.of("f", vips("10.0.0.1")), "f"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          include d/*.conf                   | 10.0.0.1, 10.0.0.2, 10.0.0.3
          includea /etc/keepalived/d/a.conf  | 10.0.0.1
          includer "d/{b,a}.conf"            | 10.0.0.2, 10.0.0.3, 10.0.0.1
          includew ?/[^b-z].c*f              | 10.0.0.1
          """)
  void includesAreReadFromTheHostsFolder(String line, String ips) {
    MemoryFiles files =
        MemoryFiles.of(
            "h/f",
            vips(line),
            "h/d/a.conf",
            "10.0.0.1",
            "h/d/b.conf",
            "10.0.0.2\ninclude c.txt",
            "h/d/c.txt",
            "10.0.0.3",
            "h/d/.a.conf",
            "10.0.0.4",
            "/etc/keepalived/d/a.conf",
            "10.0.0.5");
    assertThat(ImportCheck.files(files, "h/f").settings()).contains("ips: [" + ips + "]");
  }

  @Test
  void aMissingIncludeIsReported() {
    assertThat(ImportCheck.hosts("include x\ninclude d/*\n").report())
        .anyMatch(line -> line.startsWith("  a:1: include: cannot read x: no such file"))
        .anyMatch(line -> line.startsWith("  a:2: include: no file matches \"d/*\""));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          vrrp_instance i {; priority 1     | a:1: vrrp_instance: this { is never closed
          x; script "/bin/s                 | a:2: a quote is not closed
          {                                 | a:1: a { follows no keyword
          x; include ./a                    | a:2: include: ./a includes itself
          $A=x$A; $A                        | a:2: a definition uses itself
          $A=x \\; $A; $A                   | a:3: a definition uses itself
          ~SEQ(N, 1, 0, 5) x                | a:1: ~SEQ is malformed
          ~SEQ(N, 2000000000) x             | a:1: ~SEQ has more than 20000 rounds
          ~SEQ(N, 999) ~SEQ(M, 999) $A=1    | a:1: the files have more than 100000 lines
          ~SEQ(N, 17) x {                   | a:1: blocks are nested more than 16 deep
          include {a,b}{a,b}{a,b}{a,b}{a,b}{a,b}{a,b}{a,b} | a:1: include: too many alternatives
          vrrp_instance i {; virtual_ipaddress { 10.0.0.1 }; track_interface {; ~SEQ(N, 17) e$N; }; } | the files exceed what Starling's settings can hold: services[0].checks: 17 elements
          """)
  void aFaultNamesItsPlaceAndCause(String lines, String message) {
    assertThatThrownBy(() -> ImportCheck.hosts(lines.replace("; ", "\n")))
        .isInstanceOf(ImportException.class)
        .hasMessageStartingWith(message);
  }

  @Test
  void sizesAreLimited() {
    assertThatThrownBy(() -> ImportCheck.hosts("#".repeat(Budget.FILE_BYTES + 1)))
        .hasMessageContaining("larger than");
    assertThatThrownBy(() -> ImportCheck.hosts("x".repeat(Budget.LINE_LENGTH + 1)))
        .hasMessageContaining("a:1: the line is longer");
    assertThatThrownBy(() -> ImportCheck.hosts("ELF\0")).hasMessageContaining("not a text file");
  }

  @Test
  void conditionalsInSeveralFilesNeedHostNames() {
    MemoryFiles files = MemoryFiles.of("f", vips("@main 10.0.0.1"));
    assertThatThrownBy(() -> ImportCheck.files(files, "f", "f")).hasMessageContaining("NAME=FILE");
    assertThat(ImportCheck.files(files, "f").settings()).contains("name: main", "name-of-host-2");
  }
}
