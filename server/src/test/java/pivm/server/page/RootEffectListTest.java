package pivm.server.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import pivm.engine.report.root.RootEffect;

class RootEffectListTest {
  @Test
  void markupStaysText() {
    var text = new RootEffect.Text("<u>", List.of(new RootEffect.Line(7, "</pre><script>")));
    var effect = new RootEffect(List.of("<b>"), "<i>", List.of("args=<s>"), List.of(text));
    assertThat(RootEffectList.of(List.of(effect)).markup())
        .contains("args=&lt;s&gt;", "data-line=\"7\">&lt;/pre&gt;&lt;script&gt;")
        .doesNotContain("<b>", "<i>", "<u>");
  }
}
