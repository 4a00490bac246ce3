package pivm.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import pivm.server.page.Html;

class HtmlTest {

  @Test
  void textIsEscapedAndPiecesAreNot() {
    Html inner = Html.of("<b>{}</b>", "a < b & \"c\"");
    assertThat(Html.of("<p>{}</p>", inner).markup())
        .isEqualTo("<p><b>a &lt; b &amp; &quot;c&quot;</b></p>");
  }

  @Test
  void emptyPartsLeaveTheirTemplateOut() {
    assertThat(Html.ifAny("<p>{}</p>", "")).isEqualTo(Html.NONE);
    assertThat(Html.ifAny("<ul>{}</ul>", Html.repeat("<li>{}</li>", List.of())))
        .isEqualTo(Html.NONE);
    assertThat(Html.ifAny("<ul>{}</ul>", Html.repeat("<li>{}</li>", List.of("<", 2))).markup())
        .isEqualTo("<ul><li>&lt;</li><li>2</li></ul>");
  }

  @Test
  void textThatLooksLikeAHoleIsText() {
    assertThat(Html.of("<p>{} {}</p>", "{}", 3).markup()).isEqualTo("<p>{} 3</p>");
  }
}
