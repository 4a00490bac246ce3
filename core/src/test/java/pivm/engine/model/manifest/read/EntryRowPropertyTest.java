package pivm.engine.model.manifest.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.RandomEntry;
import pivm.engine.model.manifest.edit.ManifestEditor;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** An entry for a range of VMIDs has the same meaning as separate entries for its guests. */
@Tag("long")
final class EntryRowPropertyTest {
  private static final int CASES = 2000;
  private static final Set<String> GROUPS = Set.of("options", "cloud_init", "ha");
  private static final Set<String> OWN = Set.of("type", "vmid", "hostname", "template", "clone");

  /** An entry for a range with exceptions, and the equivalent separate entries. */
  private static final class Case {
    private final Random random;
    private final int first;
    private final int last;
    private final Json.Obj defaults;
    private final Json.Obj profile;
    private final Json.Obj row;
    private final SortedMap<Integer, Json> exceptions = new TreeMap<>();

    Case(long seed) {
      random = new Random(seed);
      Json.Obj entry = new RandomEntry(random).json();
      first = 100 + random.nextInt(1000);
      last = first + 1 + random.nextInt(5);
      defaults = some(entry);
      profile = some(entry);
      var members = new LinkedHashMap<>(entry.members());
      members.put("vmid", Json.of(first + "-" + last));
      members.put("hostname", Json.of("g-{vmid}"));
      members.put("pool", Json.of("p{vmid-" + (first - 1) + "}"));
      members.put("profile", Json.of("p"));
      row = new Json.Obj(members);
      for (int vmid = first; vmid <= last; vmid++) {
        if (random.nextInt(3) == 0) {
          exceptions.put(vmid, random.nextInt(4) == 0 ? Json.Null.NULL : some(entry));
        }
      }
    }

    /** Random fields for this guest type, often the same ones with different values. */
    private Json.Obj some(Json.Obj entry) {
      Json.Obj other;
      do {
        other = new RandomEntry(random).json();
      } while (!other.get("type").equals(entry.get("type")));
      var members = new LinkedHashMap<>(other.members());
      members.keySet().removeAll(OWN);
      members.keySet().removeAll(Set.of("storage", "ssh_keys", "password"));
      members.keySet().removeIf(_ -> random.nextInt(3) == 0);
      return new Json.Obj(members);
    }

    String asRow() {
      var except = new LinkedHashMap<String, Json>();
      exceptions.forEach((vmid, fields) -> except.put(vmid.toString(), fields));
      var members = new LinkedHashMap<>(row.members());
      members.put("except", new Json.Obj(except));
      return manifest(List.of(new Json.Obj(members)));
    }

    String writtenOut() {
      List<Json> entries = new ArrayList<>();
      for (int vmid = first; vmid <= last; vmid++) {
        Json exception = exceptions.getOrDefault(vmid, Json.object().build());
        if (exception instanceof Json.Obj fields) {
          var members = new LinkedHashMap<>(over(fields, row).members());
          members.put("vmid", Json.of(vmid));
          String text =
              JsonText.write(new Json.Obj(members))
                  .replace("{vmid}", "" + vmid)
                  .replace("{vmid-" + (first - 1) + "}", "" + (vmid - first + 1));
          entries.add(JsonText.read(text));
        }
      }
      return manifest(entries);
    }

    private static Json.Obj over(Json.Obj upper, Json.Obj lower) {
      var members = new LinkedHashMap<>(lower.members());
      upper
          .members()
          .forEach((name, value) ->
              members.put(
                  name,
                  GROUPS.contains(name)
                          && value instanceof Json.Obj mine
                          && members.get(name) instanceof Json.Obj theirs
                      ? over(mine, theirs)
                      : value));
      return new Json.Obj(members);
    }

    private String manifest(List<? extends Json> entries) {
      return JsonText.write(
          Json.object()
              .put("defaults", defaults)
              .put("profiles", Json.object().put("p", profile).build())
              .put("guests", Json.array(List.copyOf(entries)))
              .build());
    }
  }

  /** The guests by VMID, regardless of their position. */
  private static SortedMap<Integer, String> guests(String text) {
    var result = ManifestReader.read("g", text);
    assertThat(result.findings())
        .as(text)
        .noneMatch(found -> found.severity() == Finding.Severity.ERROR);
    var guests = new TreeMap<Integer, String>();
    result
        .value()
        .guests()
        .forEach(guest ->
            guests.put(guest.vmid(), guest.toString().replaceAll("place=g:\\d+:\\d+", "")));
    return guests;
  }

  @Test
  void aRowMeansItsGuestsWrittenOut() {
    for (long seed = 1; seed <= CASES; seed++) {
      var one = new Case(seed);
      assertThat(guests(one.asRow()))
          .as("seed %d:\n%s\n%s", seed, one.asRow(), one.writtenOut())
          .isEqualTo(guests(one.writtenOut()));
    }
  }

  @Test
  void anEditOfOneGuestChangesThatGuestAlone() {
    int edits = 0;
    for (long seed = 1; seed <= CASES; seed++) {
      var one = new Case(seed);
      String text = one.asRow();
      SortedMap<Integer, String> before = guests(text);
      if (before.isEmpty()) {
        continue;
      }
      edits++;
      int vmid = List.copyOf(before.keySet()).get(one.random.nextInt(before.size()));
      String context = "seed " + seed + ", guest " + vmid + ":\n" + text + "\n=== became\n";
      String edited = ManifestEditor.set(text, vmid, List.of("memory"), Json.of(7777));
      edited = ManifestEditor.set(edited, vmid, List.of("options", "onboot"), Json.of(0));
      SortedMap<Integer, String> after = guests(edited);
      assertThat(after.get(vmid)).as(context + edited).contains("7777", "onboot=Value[text=0]");
      assertThat(without(after, vmid)).as(context + edited).isEqualTo(without(before, vmid));

      String back = ManifestEditor.unset(edited, vmid, List.of("memory"));
      assertThat(without(guests(back), vmid)).as(context + back).isEqualTo(without(before, vmid));
      assertThat(guests(back).get(vmid)).as(context + back).doesNotContain("7777");

      String removed = ManifestEditor.remove(text, vmid);
      assertThat(guests(removed)).as(context + removed).isEqualTo(without(before, vmid));
    }
    assertThat(edits).isGreaterThan(CASES / 2);
  }

  private static SortedMap<Integer, String> without(SortedMap<Integer, String> guests, int vmid) {
    var others = new TreeMap<>(guests);
    others.remove(vmid);
    return others;
  }
}
