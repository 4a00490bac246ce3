package pivm.server.page;

import java.util.List;
import pivm.engine.report.root.RootEffect;

/** What a plan does as root. Nothing is folded away, because root approves all of it. */
final class RootEffectList {
  static Html of(List<RootEffect> effects) {
    return Html.onlyIf(
        !effects.isEmpty(),
        "<section class=\"panel padded part as-root\"><h2>{}</h2><ul class=\"list\">{}</ul></section>",
        RootEffect.HEADING,
        Html.each(effects, RootEffectList::effect));
  }

  private static Html effect(RootEffect effect) {
    return Html.of(
        "<li><p><strong>{}</strong></p>{}{}</li>",
        effect.title(),
        Html.ifAny("<pre>{}</pre>", Html.repeat("<code>{}</code>", effect.values())),
        Html.each(effect.texts(), RootEffectList::text));
  }

  private static Html text(RootEffect.Text text) {
    return Html.of(
        "<p class=\"small soft\">{}</p>{}",
        text.title(),
        Html.ifAny(
            "<pre class=\"numbered\">{}</pre>", Html.each(text.lines(), RootEffectList::line)));
  }

  private static Html line(RootEffect.Line line) {
    return line.number() == 0
        ? Html.of("<code><span>{}</span></code>", line.text())
        : Html.of("<code data-line=\"{}\">{}</code>", line.number(), line.text());
  }

  private RootEffectList() {}
}
