package pivm.server.page;

import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.report.PrintableText;
import pivm.engine.report.plan.PlanGroup.Category;
import pivm.server.service.DraftView;
import pivm.server.service.EntryEditRequest;
import pivm.server.service.GuestSelection;

/**
 * The preview of a proposal. If there is no repository, the preview shows the command for making
 * the change locally.
 */
record DraftPreview(@Nullable EntryEditRequest request, @Nullable DraftView draft) {
  private static final String PLAIN = "[A-Za-z0-9_.:/=,@+%-]+";

  /**
   * @param proposes true if changes can be proposed
   */
  Html shown(boolean proposes) {
    if (request == null) {
      return Html.of(
          "<p class=\"soft\">{}</p>",
          proposes
              ? "The preview shows the changes to the manifest and what will happen when they are merged."
              : "This cluster doesn’t follow a git repository, so you can’t open proposals. The"
                  + " preview shows the command that edits the manifest.");
    }
    if (draft != null && !draft.problems().isEmpty()) {
      return problems(draft);
    }
    if (draft == null || !proposes) {
      return Html.of(
          "<h2>Run this in the manifest folder</h2><pre>{}</pre><p class=\"small soft after\">To use proposals instead, run <code>pivm gitops enable</code></p>",
          command(request));
    }
    return Html.of(
        """
        {}
        {}
        <ul class="decide calm-one"><li><button class="main" formaction="/propose">Open proposal</button><small>Pushes the change to a new branch. Nothing changes on the cluster until the branch is merged.</small></li></ul>
        """,
        draft.lines().isEmpty()
            ? new Html("<h2>After the merge</h2>")
            : Html.of("<h2>Changes in git</h2>{}", diff(draft)),
        draft.groups().isEmpty()
            ? new Html("<p class=\"after\">No guest changes.</p>")
            : Html.of("{}{}", plan(draft), ConnectionFigure.ofPlan(draft.connections())));
  }

  static Html problems(DraftView draft) {
    return Html.of(
        "<div class=\"refusal problems\" role=\"alert\">{}</div>",
        Html.all(draft.problems().stream().map(one -> Html.of("<p>{}</p>", one)).toList()));
  }

  static Html diff(DraftView draft) {
    return Html.when(
        !draft.lines().isEmpty(),
        Html.of(
            "<pre class=\"changed\" tabindex=\"0\">{}</pre>",
            Html.all(draft.lines().stream().map(DraftPreview::line).toList())));
  }

  static Html plan(DraftView draft) {
    return Html.of(
        "<div class=\"stack after\">{}{}</div>",
        PlanPage.consequences(draft.consequences()),
        PlanPage.groups(draft.groups(), Category.FREE.title()));
  }

  static Html line(String line) {
    return line.startsWith("+++ ")
        ? Html.of("<span>{}</span>\n", line.substring(4))
        : line.startsWith("+")
            ? Html.of("<ins>{}</ins>\n", line)
            : line.startsWith("-") ? Html.of("<del>{}</del>\n", line) : Html.of("{}\n", line);
  }

  private static String command(EntryEditRequest request) {
    if (request.kind().isOfObject()) {
      String[] names = request.object().split("/", 2);
      String file = quoted(ClusterCollections.get(names[0]).manifest());
      return "editor "
          + file
          + "    # "
          + PrintableText.line(names[1] + ": " + String.join(", ", request.fields()))
          + "\npivm apply "
          + quoted(names[0]);
    }
    boolean added = request.kind() == EntryEditRequest.Kind.ADD;
    List<String> words = request.fields().stream().map(DraftPreview::quoted).toList();
    Collection<Integer> vmids =
        request.kind() == EntryEditRequest.Kind.JOIN_JOB
            ? GuestSelection.parse(request.object()).vmids()
            : List.of(request.vmid());
    return vmids.stream()
        .map(vmid ->
            "pivm guest " + (added ? "add " : "set ") + vmid + " " + String.join(" ", words) + "\n")
        .collect(Collectors.joining("", "", "pivm apply"));
  }

  private static String quoted(String word) {
    return word.matches(PLAIN) ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
