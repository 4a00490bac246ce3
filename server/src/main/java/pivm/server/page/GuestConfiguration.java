package pivm.server.page;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import pivm.engine.report.GuestState;
import pivm.server.service.GuestLine;
import pivm.server.service.GuestView;
import pivm.server.service.GuestView.Field;
import pivm.server.service.ReasonsView;

/** The table of a guest's configuration, with the reason for each value. */
final class GuestConfiguration {
  private static final int FEWEST_FOLDED = 3;
  private static final Set<String> NEVER_FOLDED = Set.of("memory", "cores");

  private final GuestView seen;
  private final GuestLine guest;
  private final GuestForms forms;

  private GuestConfiguration(GuestForms forms) {
    this.seen = forms.seen();
    this.guest = seen.guest();
    this.forms = forms;
  }

  static Html of(GuestForms forms) {
    return new GuestConfiguration(forms).render();
  }

  private Html render() {
    boolean declared = guest.state() != GuestState.FOREIGN;
    return Html.of(
        """
        <section><h2>Configuration, and why</h2><table class="fields why"><thead><tr><th scope="col">Field</th><th scope="col">{}</th><th scope="col">Why</th><th scope="col">Since</th></tr></thead><tbody>{}</tbody></table>{}{}</section>
        """,
        guest.unseen() == null ? "Value" : "Last known value",
        rows(),
        gaps(seen.reasons()),
        !declared
            ? Html.of(
                "<p class=\"small soft after\">It isn’t in any manifest, so PIVM doesn’t change"
                    + " it.</p>{}",
                Html.when(
                    seen.edits(),
                    forms.form(
                        "with-note after",
                        Html.of(
                            "<button formaction=\"/propose\" name=\"what\" value=\"as-it-runs\">Add to {}</button><small>Declares this guest with its current configuration.</small>",
                            seen.proposes() ? "git" : "the manifests"))))
            : seen.left().isEmpty()
                ? Html.NONE
                : Html.of(
                    "<p class=\"small soft after\">These fields aren’t declared, so PIVM doesn’t compare them: {}</p>",
                    String.join(", ", seen.left())));
  }

  private static Html gaps(ReasonsView reasons) {
    return reasons.pending()
        ? new Html("<p class=\"small soft after\" role=\"status\">Looking up the reasons.</p>")
        : Html.when(
            !reasons.unknown().isEmpty(),
            Html.of(
                "<p class=\"small soft after\">Not known: {}</p>",
                String.join("; ", reasons.unknown())));
  }

  /** Fields that the same commit and run have set share one row, below the others. */
  private Html rows() {
    Map<List<?>, List<Field>> byReason = new LinkedHashMap<>();
    for (Field field : seen.fields()) {
      ReasonsView.FieldReason why = seen.reasons().of(field.name());
      if (why != null
          && why.commit() != null
          && why.manual() == null
          && !field.differs()
          && !NEVER_FOLDED.contains(field.name())) {
        byReason
            .computeIfAbsent(Arrays.asList(why.commit(), why.run()), _ -> new ArrayList<>())
            .add(field);
      }
    }
    byReason.values().removeIf(fields -> fields.size() < FEWEST_FOLDED);
    List<Field> single = new ArrayList<>(seen.fields());
    byReason.values().forEach(single::removeAll);
    return Html.all(
        Stream.concat(single.stream().map(this::row), byReason.values().stream().map(this::folded))
            .toList());
  }

  private Html folded(List<Field> fields) {
    var why = new ReasonCell(seen, fields.getFirst(), seen.reasons().of(fields.getFirst().name()));
    return Html.of(
        "<tr><th scope=\"row\">{} fields</th><td><details><summary>{}</summary><dl>{}</dl></details></td><td>{}</td><td class=\"soft\">{}</td></tr>",
        fields.size(),
        String.join(", ", fields.stream().map(Field::name).toList()),
        Html.all(
            fields.stream()
                .map(one -> Html.of("<dt>{}</dt><dd>{}</dd>", one.name(), folding(one.actual())))
                .toList()),
        why.text(),
        why.since());
  }

  private Html row(Field field) {
    var why = new ReasonCell(seen, field, seen.reasons().of(field.name()));
    return Html.of(
        "<tr><th scope=\"row\">{}</th><td>{}</td><td>{}</td><td class=\"soft\">{}</td></tr>",
        field.name(),
        field.differs()
            ? Html.of(
                "<strong>{}</strong><small>git: {}</small>{}",
                folding(field.actual()),
                folding(field.git()),
                field.changedIn() == null
                    ? Html.NONE
                    : Html.of("<small>changed in {}</small>", field.changedIn()))
            : folding(field.actual()),
        why.text(),
        why.since());
  }

  /** Allows line breaks in a long value after commas, but not inside words. */
  private static Html folding(String value) {
    List<Html> parts = new ArrayList<>();
    for (String part : value.split("(?<=,)(?! )")) {
      parts.add(Html.of(parts.isEmpty() ? "{}" : "<wbr>{}", part));
    }
    return Html.all(parts);
  }
}
