package dev.starling.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.step.links.Impairments;
import dev.starling.core.step.wire.ExtensionFields;
import dev.starling.core.step.wire.PeerMessageCodec;
import dev.starling.core.step.wire.ProtocolBits;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.membership.MemberId;
import dev.starling.membership.ViewId;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PeerMessageTest {
  private static final String APPLIED = "01 02 0102030405060708";
  private static final String RELAYED =
      "01 03 0000000000000001 0000000000000002 0000000000000003 0000000000000004";
  private static final String HEAD =
      "01 01 0102030405060708 1112131415161718 2122232425262728 3132333435363738";

  /** Settled and draining, in an established group, on {@code eth0} and {@code lo}. */
  private static final String DESCRIBED =
      HEAD + "07 02 04 65746830 02 6c6f 02 020000000001 feffffffffff";

  /** Settled, and cut off from 10.0.0.0/16. */
  private static final String CUT_OFF = HEAD + "09 00 00 04 0a000000 10";

  /** An empty field of type 1, and two bytes of type 255. */
  private static final String EXTENDED = "01 04 02 01 0000 ff 0002 abcd" + DESCRIBED;

  private static final PeerMessage.Described MESSAGE =
      described(new Description(true, true, new TreeSet<>(List.of("lo", "eth0"))));

  @Test
  void confirmationHasTheseBytes() {
    var message = new PeerMessage.Applied(0x0102030405060708L);
    assertThat(PeerMessageCodec.encode(message)).isEqualTo(bytes(APPLIED));
    assertThat(PeerMessageCodec.parse(bytes(APPLIED))).isEqualTo(message);
  }

  @Test
  void descriptionHasTheseBytes() {
    assertThat(PeerMessageCodec.encode(MESSAGE)).isEqualTo(bytes(DESCRIBED));
    assertThat(PeerMessageCodec.parse(bytes(DESCRIBED))).isEqualTo(MESSAGE);
  }

  @ParameterizedTest
  @CsvSource({
    "00, false, false, false",
    "01, true, false, false",
    "02, false, true, false",
    "04, false, false, true",
    "07, true, true, true"
  })
  void flagsAreOneBitEach(String flags, boolean settled, boolean draining, boolean established) {
    var of = new Description(settled, draining, new TreeSet<>());
    var message =
        new PeerMessage.Described(
            MESSAGE.sequence(),
            MESSAGE.view(),
            of,
            established,
            new TreeSet<>(),
            ProtocolBits.NONE);
    assertThat(PeerMessageCodec.encode(message)).isEqualTo(bytes(HEAD + flags + "0000"));
    assertThat(PeerMessageCodec.parse(bytes(HEAD + flags + "0000"))).isEqualTo(message);
  }

  @RepeatedTest(200)
  void whatIsEncodedIsParsed(RepetitionInfo repetition) {
    String given = System.getProperty("seed", "");
    long seed = given.isEmpty() ? repetition.getCurrentRepetition() : Long.parseLong(given);
    var random = new SplittableRandom(seed);
    var links = new TreeSet<String>();
    for (int i = random.nextInt(PeerMessage.LINKS_MAX + 1); i > 0; i--) {
      links.add(random.nextInt(10) == 0 ? "näm" + i : "eth" + random.nextInt(1_000_000_000));
    }
    var id = new MemberId(random.nextLong(), random.nextLong());
    var protocol =
        new ProtocolBits(random.longs(random.nextInt(3), 0, 1L << 40).sorted().boxed().toList());
    var description = new Description(random.nextBoolean(), random.nextBoolean(), links);
    for (PeerMessage message :
        List.of(
            new PeerMessage.Applied(random.nextLong()),
            new PeerMessage.Described(
                random.nextLong(),
                new ViewId(id, random.nextLong()),
                description,
                random.nextBoolean(),
                macs(random.nextInt(PeerMessage.LINKS_MAX + 1 - protocol.words().size()), random),
                protocol))) {
      assertThat(PeerMessageCodec.parse(PeerMessageCodec.encode(message)))
          .as("replay with -Dseed=%d", seed)
          .isEqualTo(message);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        APPLIED,
        DESCRIBED,
        CUT_OFF,
        RELAYED + APPLIED,
        RELAYED + DESCRIBED,
        EXTENDED,
        RELAYED + EXTENDED
      })
  void prefixIsNoMessage(String text) {
    byte[] whole = bytes(text);
    for (int length = 0; length < whole.length; length++) {
      assertThat(PeerMessageCodec.parse(Arrays.copyOf(whole, length)))
          .as("%d bytes", length)
          .isNull();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        APPLIED,
        DESCRIBED,
        CUT_OFF,
        RELAYED + APPLIED,
        RELAYED + DESCRIBED,
        EXTENDED,
        RELAYED + EXTENDED
      })
  void trailingByteIsNoMessage(String text) {
    assertThat(PeerMessageCodec.parse(bytes(text + "00"))).isNull();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        APPLIED,
        DESCRIBED,
        CUT_OFF,
        RELAYED + APPLIED,
        RELAYED + DESCRIBED,
        EXTENDED,
        RELAYED + EXTENDED
      })
  void flippedBitGivesAnotherMessageOrNone(String text) {
    PeerMessage unchanged = PeerMessageCodec.parse(bytes(text));
    for (int bit = 0; bit < bytes(text).length * 8; bit++) {
      byte[] flipped = bytes(text);
      flipped[bit / 8] ^= (byte) (1 << bit % 8);
      assertThat(PeerMessageCodec.parse(flipped)).as("bit %d", bit).isNotEqualTo(unchanged);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "00 02 0102030405060708",
        "02 02 0102030405060708",
        "01 00 0102030405060708",
        "01 03 0102030405060708",
        "01 ff 0102030405060708",
        RELAYED + RELAYED + APPLIED,
        "01 04 00" + APPLIED,
        "01 04 00" + EXTENDED,
        "01 04 00" + RELAYED + DESCRIBED,
        "01 04 02 02 0000 01 0000" + DESCRIBED,
        "01 04 02 01 0000 01 0000" + DESCRIBED,
        "01 04 01 01 ffff" + DESCRIBED,
        "01 04 21" + DESCRIBED,
        HEAD + "08 00 00",
        HEAD + "01 00 00 04 0a000000 10",
        HEAD + "09 00 00 04 0a000001 10",
        HEAD + "09 00 00 04 0a000000 21",
        HEAD + "09 00 00 03 0a0000 10",
        HEAD + "09 00 00 10 00000000000000000000ffff0a000000 10",
        CUT_OFF + "04 0a000000 10",
        HEAD + "80 00 00",
        HEAD + "01 ff",
        HEAD + "01 80",
        HEAD + "01 01 00 00",
        HEAD + "01 01 10 30303030303030303030303030303030 00",
        HEAD + "01 01 80 30",
        HEAD + "01 02 01 30",
        HEAD + "01 02 02 6c6f 04 65746830 00",
        HEAD + "01 02 02 6c6f 02 6c6f 00",
        HEAD + "01 01 02 c3 28 00",
        HEAD + "01 01 02 1b63 00",
        HEAD + "01 00 01 0200000000",
        HEAD + "01 00 02 020000000002 020000000001",
        HEAD + "01 00 02 020000000001 020000000001",
        HEAD + "01 00 80",
        HEAD + "01 01 02 30"
      })
  void whatBreaksTheFormatIsNoMessage(String text) {
    assertThat(PeerMessageCodec.parse(bytes(text))).isNull();
  }

  @Test
  void longestNameAndMostLinksAreTaken() {
    var links = new TreeSet<String>();
    for (int i = 0; i < PeerMessage.LINKS_MAX; i++) {
      links.add("fifteen-byte-" + (10 + i));
    }
    assertThat(links).allSatisfy(link -> assertThat(link).hasSize(PeerMessage.LINK_NAME_MAX));
    var message = described(new Description(true, false, links));
    assertThat(PeerMessageCodec.parse(PeerMessageCodec.encode(message))).isEqualTo(message);
  }

  @Test
  void oneLinkTooManyIsNeitherWrittenNorRead() {
    var links = new TreeSet<String>();
    StringBuilder text = new StringBuilder(HEAD + "00 41");
    for (int i = 0; i < PeerMessage.LINKS_MAX + 1; i++) {
      String link = String.valueOf(10 + i);
      links.add(link);
      text.append("02").append(HexFormat.of().formatHex(link.getBytes(StandardCharsets.US_ASCII)));
    }
    assertThat(PeerMessageCodec.parse(bytes(text + "00"))).isNull();
    var message = described(new Description(false, false, links));
    assertThatThrownBy(() -> PeerMessageCodec.encode(message))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("65 links");
  }

  @Test
  void oneAddressTooManyIsNeitherWrittenNorRead() {
    SortedSet<MacAddress> macs = macs(PeerMessage.LINKS_MAX + 1, new SplittableRandom(1));
    StringBuilder text = new StringBuilder(HEAD + "00 00 41");
    macs.forEach(mac -> text.append(mac.toString().replace(":", "")));
    assertThat(PeerMessageCodec.parse(bytes(text.toString()))).isNull();
    var of = new Description(false, false, new TreeSet<>());
    var message = new PeerMessage.Described(1, MESSAGE.view(), of, false, macs, ProtocolBits.NONE);
    assertThatThrownBy(() -> PeerMessageCodec.encode(message))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("65 hardware addresses");
  }

  @Test
  void extendedDescriptionHasTheseBytesAndKeepsItsFieldsWhenRelayed() {
    Map<Integer, List<Byte>> fields = Map.of(1, List.of(), 255, List.of((byte) 0xab, (byte) 0xcd));
    var message = new PeerMessage.Extended(MESSAGE, new TreeMap<>(fields));
    var relayed = new PeerMessage.Relayed(new MemberId(1, 2), new MemberId(3, 4), message);

    assertThat(PeerMessageCodec.encode(message)).isEqualTo(bytes(EXTENDED));
    assertThat(PeerMessageCodec.parse(bytes(EXTENDED))).isEqualTo(message);
    assertThat(PeerMessageCodec.parse(bytes(RELAYED + EXTENDED))).isEqualTo(relayed);
  }

  @Test
  void oneFieldByteTooManyIsNeitherWrittenNorRead() {
    String most = "00".repeat(ExtensionFields.BYTES_MAX);
    assertThat(PeerMessageCodec.parse(bytes("01 04 01 01 4000" + most + DESCRIBED))).isNotNull();
    assertThat(PeerMessageCodec.parse(bytes("01 04 02 01 4000" + most + "02 0001 00" + DESCRIBED)))
        .isNull();

    List<Byte> value = Collections.nCopies(ExtensionFields.BYTES_MAX + 1, (byte) 0);
    assertThatThrownBy(() -> new PeerMessage.Extended(MESSAGE, new TreeMap<>(Map.of(1, value))))
        .hasMessage("1 fields of 16385 bytes exceed the limit");
  }

  @Test
  void relayedMessageHasTheseBytes() {
    var message = new PeerMessage.Relayed(new MemberId(1, 2), new MemberId(3, 4), MESSAGE);
    assertThat(PeerMessageCodec.encode(message)).isEqualTo(bytes(RELAYED + DESCRIBED));
    assertThat(PeerMessageCodec.parse(bytes(RELAYED + DESCRIBED))).isEqualTo(message);
  }

  @Test
  void lostSubnetsHaveTheseBytes() {
    var lost = new TreeSet<>(List.of(Cast.LAN, Subnet.ALL_IPV6));
    var of = new Description(true, false, new TreeSet<>(), lost);
    var message =
        new PeerMessage.Described(
            MESSAGE.sequence(), MESSAGE.view(), of, false, new TreeSet<>(), ProtocolBits.NONE);
    byte[] bytes = bytes(CUT_OFF + "10" + "00".repeat(16) + "00");
    assertThat(PeerMessageCodec.encode(message)).isEqualTo(bytes);
    assertThat(PeerMessageCodec.parse(bytes)).isEqualTo(message);
  }

  @Test
  void everyKindOfImpairmentBecomesAPrefixAndLinkChecksGiveWayFirst() {
    var first = ServiceIp.of("192.0.2.1");
    SortedSet<ServiceIp> service = new TreeSet<>(List.of(first, ServiceIp.of("198.51.100.1")));
    SortedSet<Subnet> failing = new TreeSet<>(List.of(Subnet.ALL_IPV6));
    SortedSet<Subnet> lost = new TreeSet<>(List.of(Cast.LAN));

    assertThat(PeerMessageCodec.prefixesOf(new Impairments(lost, List.of(service), failing)))
        .containsExactly(Cast.LAN, new Subnet(first, 32), Subnet.ALL_IPV6);

    while (lost.size() < PeerMessage.SUBNETS_MAX - 1) {
      lost.add(new Subnet(ServiceIp.of("172.16." + lost.size() + ".0"), 24));
    }
    assertThat(PeerMessageCodec.prefixesOf(new Impairments(lost, List.of(service), failing)))
        .hasSize(PeerMessage.SUBNETS_MAX)
        .contains(new Subnet(first, 32))
        .doesNotContain(Subnet.ALL_IPV6);
  }

  private static PeerMessage.Described described(Description description) {
    var creator = new MemberId(0x1112131415161718L, 0x2122232425262728L);
    return new PeerMessage.Described(
        0x0102030405060708L,
        new ViewId(creator, 0x3132333435363738L),
        description,
        true,
        new TreeSet<>(List.of(new MacAddress(0xfeffffffffffL), new MacAddress(0x020000000001L))),
        ProtocolBits.NONE);
  }

  private static SortedSet<MacAddress> macs(int count, SplittableRandom random) {
    SortedSet<MacAddress> macs = new TreeSet<>();
    while (macs.size() < count) {
      var mac = new MacAddress(random.nextLong() >>> 16);
      if (!mac.toString().startsWith("53")) {
        macs.add(mac);
      }
    }
    return macs;
  }

  private static byte[] bytes(String hex) {
    return HexFormat.of().parseHex(hex.replace(" ", ""));
  }
}
