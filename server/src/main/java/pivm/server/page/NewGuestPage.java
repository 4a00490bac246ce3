package pivm.server.page;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.rails.SpelledNumbers;
import pivm.server.service.DraftView;
import pivm.server.service.EntryEditRequest;
import pivm.server.service.NewGuestView;
import pivm.server.service.NewGuestView.Place;

/** The form for a new guest. */
public final class NewGuestPage {
  private final NewGuestView seen;
  private final Map<String, String> sent;

  private NewGuestPage(NewGuestView seen, Map<String, String> sent) {
    this.seen = seen;
    this.sent = sent;
  }

  /**
   * @param sent submitted form fields by name; empty when the form is first shown
   * @param request the resulting request; null when the form is first shown
   * @param draft the preview of the proposal; null if nothing can be proposed
   */
  public static Html of(
      NewGuestView seen,
      Map<String, String> sent,
      @Nullable EntryEditRequest request,
      @Nullable DraftView draft,
      PageFrame frame) {
    return Html.of(
        """
        <header class="lead"><h1>New guest</h1><p>{}</p></header>
        <form class="halves" method="post" action="/new">{}<input type="hidden" name="what" value="add">
        <div class="form">{}</div><div>{}</div></form>
        """,
        seen.followed()
            ? "This opens a proposal. The guest is created when the proposal is merged."
            : "",
        frame.field(),
        new NewGuestPage(seen, sent).fields(),
        new DraftPreview(request, draft).shown(seen.followed()));
  }

  static Html button() {
    return Html.of("<a class=\"button\" href=\"/new\">{}New guest</a>", Icons.icon("add"));
  }

  private Html fields() {
    return Html.of(
        """
        {}{}
        <p class="wide-field"><label for="template">Image</label><select id="template" name="template" required>{}{}{}</select>{}</p>
        {}{}
        <p><label for="storage">Storage</label><select id="storage" name="storage">{}</select></p>
        {}
        <p><label for="node">Node</label><select id="node" name="node"><option value="">automatic: most free memory</option>{}</select></p>
        <p><label for="bridge">Network</label><select id="bridge" name="bridge">{}</select><small>with DHCP</small></p>
        {}
        <p class="wide-field"><label for="key">SSH public key for the first login</label><input id="key" name="key" value="{}" placeholder="ssh-ed25519 …"></p>
        <p class="wide-field"><label for="title">Reason</label><input id="title" name="title" value="{}" maxlength="100"><small>used as the title of the proposal</small></p>
        <p class="row wide-field"><button>Preview</button><small>Checks the values and the safety rails.</small></p>
        """,
        text("hostname", "Name", "", new Html(" required")),
        text(
            "of",
            "VMID",
            Integer.toString(seen.vmid()),
            new Html(" inputmode=\"numeric\" required")),
        group("Containers", seen.templates()),
        group("VMs", seen.images()),
        clones(),
        seen.templates().isEmpty() && seen.images().isEmpty()
            ? new Html("<small>No images yet: <a href=\"/images\">declare images</a></small>")
            : Html.NONE,
        text("memory", "Memory, MiB", "1024", new Html(" inputmode=\"numeric\" required")),
        text("cores", "Cores", "1", new Html(" inputmode=\"numeric\"")),
        places("storage", seen.storages()),
        text("disk", "Disk, GiB", "8", new Html(" inputmode=\"numeric\"")),
        places("node", seen.nodes()),
        Html.all(seen.bridges().stream().map(one -> option("bridge", one, one)).toList()),
        text("vlan", "VLAN", "", new Html(" inputmode=\"numeric\" placeholder=\"none\"")),
        sent.getOrDefault("key", ""),
        sent.getOrDefault("title", ""));
  }

  private Html text(String name, String title, String usual, Html more) {
    return Html.of(
        "<p><label for=\"{}\">{}</label><input id=\"{}\" name=\"{}\" value=\"{}\"{}></p>",
        name,
        title,
        name,
        name,
        sent.getOrDefault(name, usual),
        more);
  }

  private Html group(String title, List<String> volumes) {
    return volumes.isEmpty()
        ? Html.NONE
        : Html.of(
            "<optgroup label=\"{}\">{}</optgroup>",
            title,
            Html.all(
                volumes.stream()
                    .map(one -> option("template", one, one.replaceFirst(".*/", "")))
                    .toList()));
  }

  private Html places(String name, List<Place> places) {
    List<Html> options = new ArrayList<>();
    for (Place place : places) {
      String free = place.free() == 0 ? "" : ", " + SpelledNumbers.roughly(place.free()) + " free";
      options.add(option(name, place.name(), place.name() + free));
    }
    return Html.all(options);
  }

  private Html option(String field, String value, String text) {
    return Html.of(
        "<option value=\"{}\"{}>{}</option>",
        value,
        Html.when(value.equals(sent.get(field)), new Html(" selected")),
        text);
  }

  private Html clones() {
    return Html.when(
        !seen.sources().isEmpty(),
        Html.of(
            "<optgroup label=\"Clones, with their template’s memory, cores, disks and network\">{}</optgroup>",
            Html.all(
                seen.sources().stream()
                    .map(one ->
                        option(
                            "template",
                            one.type() + "/" + one.vmid(),
                            one.vmid() + " " + one.name()))
                    .toList())));
  }
}
