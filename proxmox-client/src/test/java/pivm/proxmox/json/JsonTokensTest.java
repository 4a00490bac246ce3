package pivm.proxmox.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonToken;

class JsonTokensTest {
  @Test
  void eachTokenOfALongTextIsFoundAtItsPlaceAsItIsWritten() {
    String entry = "\t/* é😀 */ {\"name\" : \"x\", \"n\": [-12.50e+3, 0, true, null,],}, // c";
    String text = "[\n" + (entry + "\r\n").repeat(2000) + "]";
    List<String> lines = text.lines().toList();
    int count =
        JsonTokens.read(
            text,
            tokens -> {
              int found = 0;
              for (var next = tokens.next();
                  next != JsonToken.NOT_AVAILABLE;
                  next = tokens.next()) {
                boolean quoted = next == JsonToken.PROPERTY_NAME || next == JsonToken.VALUE_STRING;
                String written = quoted ? '"' + tokens.text() + '"' : tokens.text();
                assertThat(text.startsWith(written, tokens.start())).as(written).isTrue();
                assertThat(lines.get(tokens.line() - 1).substring(tokens.column() - 1))
                    .startsWith(written);
                found++;
              }
              return found;
            });
    assertThat(count).isEqualTo(2 + 2000 * 11);
  }

  @Test
  void oversizedTextsAreRefused() {
    for (String text :
        List.of(
            "[".repeat(2000) + "]".repeat(2000),
            "[" + "1".repeat(2000) + "]",
            "{\"" + "a".repeat(60_000) + "\": 1}")) {
      assertThatThrownBy(() -> JsonText.read(text))
          .isInstanceOf(JsonText.Malformed.class)
          .hasMessageContaining("exceeds the maximum");
    }
  }

  @Test
  void invalidUtf8IsRefused() {
    assertThatThrownBy(() -> JsonText.read(new byte[] {'[', '"', (byte) 0xff, '"', ']'}))
        .isInstanceOf(JsonText.Malformed.class);
  }
}
