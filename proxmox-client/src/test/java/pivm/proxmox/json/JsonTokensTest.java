package pivm.proxmox.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import pivm.proxmox.json.JsonTokens.Syntax;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonToken;

class JsonTokensTest {
  private static final String PLAIN =
      "{\"a\": [0, -12.5e+3, true, false, null],\r\n\t\"é😀\": {\"\": \"x\\n\\u00e4\\\"\"}}\n";
  private static final String COMMENTED = "// one\n[ /* two\n */ {\"a\" : 10,}, // three\r\n [], ]";
  private static final String TYPOS =
      "{}[],:\"\\/*-+.eEu019tx# \t\r\n\0\u001f\u007f\u00a0\u2028\uFEFF";

  @Test
  void ordinaryTextsNeedNoJackson() {
    assertThat(all(new QuickTokens(PLAIN, Syntax.STRICT))).hasSize(15);
    assertThat(all(new QuickTokens(COMMENTED, Syntax.LENIENT))).hasSize(8);
  }

  @Test
  void mistypedTextsAreReadAsJacksonReadsThem() {
    var random = new Random(1);
    for (int i = 0; i < 3000; i++) {
      var text = new StringBuilder(random.nextBoolean() ? PLAIN : COMMENTED);
      for (int left = random.nextInt(3); left >= 0; left--) {
        int at = random.nextInt(text.length());
        String typo = String.valueOf(TYPOS.charAt(random.nextInt(TYPOS.length())));
        text.replace(at, at + random.nextInt(3), typo.repeat(random.nextInt(2)));
      }
      assertAsJackson(text.toString());
    }
  }

  @Test
  void truncatedAndOversizedTextsAreReadAsJacksonReadsThem() {
    for (String text : List.of(PLAIN, COMMENTED)) {
      for (int end = 0; end <= text.length(); end++) {
        assertAsJackson(text.substring(0, end));
      }
    }
    assertAsJackson("[".repeat(2000) + "]".repeat(2000));
    assertAsJackson("[" + "1".repeat(2000) + "]");
    assertThatThrownBy(() -> JsonText.read("{\"" + "a".repeat(60_000) + "\": 1}"))
        .hasMessageContaining("exceeds the maximum");
  }

  @Test
  void invalidUtf8IsRefused() {
    assertThatThrownBy(() -> JsonText.read(new byte[] {'[', '"', (byte) 0xff, '"', ']'}))
        .isInstanceOf(JsonText.Malformed.class);
  }

  private static void assertAsJackson(String text) {
    for (Syntax syntax : Syntax.values()) {
      List<String> found = JsonTokens.read(text, syntax, JsonTokensTest::all);
      try (var jackson = new JacksonTokens(text, syntax)) {
        assertThat(found).as("%s", text).isEqualTo(all(jackson));
      }
    }
  }

  private static List<String> all(JsonTokens tokens) {
    var all = new ArrayList<String>();
    try {
      for (JsonToken next = tokens.next(); next != JsonToken.NOT_AVAILABLE; next = tokens.next()) {
        String place = tokens.start() + ":" + tokens.line() + ":" + tokens.column();
        all.add(next + place + (next.isStructStart() || next.isStructEnd() ? "" : tokens.text()));
      }
    } catch (JacksonException malformed) {
      all.add(String.valueOf(malformed.getMessage()));
    }
    return all;
  }
}
