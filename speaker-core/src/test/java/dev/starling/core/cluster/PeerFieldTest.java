package dev.starling.core.cluster;

import static dev.starling.core.Cast.GOOD;
import static dev.starling.core.Cast.member;
import static dev.starling.core.Cast.setOf;
import static dev.starling.core.Cast.view;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.PeerMessage;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.membership.View;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PeerFieldTest {
  private static final int TYPE = 200;
  private static final View VIEW = view(1, "a", "b", "c");

  private final MemberTable members = new MemberTable(member("a"), "a");
  private final PeerField<String> field = new PeerField<>(TYPE, this::parse, "none");
  private long sequence;
  private int parsed;

  @BeforeEach
  void installView() {
    members.expect(setOf("a", "b", "c"));
    members.install(VIEW);
  }

  @Test
  void equalBytesAreDecodedOnceAndKeepTheirValue() {
    send("b", Map.of(TYPE, List.of((byte) 1)));
    assertThat(field.update(members)).isTrue();
    assertThat(field.isNew("b")).isTrue();
    var first = field.byNode();

    assertThat(field.update(members)).isFalse();
    assertThat(field.isNew("b")).isFalse();
    send("b", Map.of(TYPE, List.of((byte) 1), TYPE + 1, List.of()));
    assertThat(field.update(members)).isFalse();
    assertThat(field.byNode()).isSameAs(first);

    send("c", Map.of(TYPE, List.of((byte) 2)));
    assertThat(field.update(members)).isTrue();
    assertThat(field.byNode()).containsExactly(entry("b", "value 1"), entry("c", "value 2"));
    assertThat(field.of("b")).isSameAs(first.get("b"));
    assertThat(field.isNew("b")).isFalse();
    assertThat(field.isNew("c")).isTrue();
    assertThat(parsed).isEqualTo(2);
  }

  @Test
  void aMalformedFieldHasTheFallbackOrElseCountsAsAbsent() {
    var strict = new PeerField<String>(TYPE, this::parse, null);
    send("b", Map.of(TYPE, List.of()));
    field.update(members);
    strict.update(members);

    assertThat(field.byNode()).containsExactly(entry("b", "none"));
    assertThat(field.of("c")).isEqualTo("none");
    assertThat(strict.byNode()).isEmpty();
  }

  @Test
  void aPeerThatLeftKeepsItsValueUntilTheUpdate() {
    send("b", Map.of(TYPE, List.of((byte) 1)));
    field.update(members);
    members.install(view(2, "a", "c"));
    assertThat(field.of("b")).isEqualTo("value 1");

    assertThat(field.update(members)).isTrue();
    assertThat(field.byNode()).isEmpty();
  }

  private @Nullable String parse(List<Byte> bytes) {
    parsed++;
    return FieldCodec.read(bytes, in -> "value " + in.get());
  }

  private void send(String node, Map<Integer, List<Byte>> fields) {
    var described =
        PeerMessage.Described.ofThisRelease(++sequence, VIEW.id(), GOOD, true, new TreeSet<>());
    members.describe(member(node), new PeerMessage.Extended(described, new TreeMap<>(fields)));
  }
}
