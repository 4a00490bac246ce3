package pivm.comparison;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.ProxmoxTasks;
import pivm.proxmox.TimeSource;
import pivm.proxmox.Upid;
import pivm.proxmox.json.Json;

/** One of the two clusters. It reports results in a form that is equal if the clusters agree. */
record Side(Proxmox proxmox, TimeSource time) {

  /** As a value, stands for the current digest of the guest in the call's path. */
  static final String DIGEST = "<digest>";

  /** As a value, followed by {@code STORAGE VMID}, stands for the guest's newest backup. */
  static final String BACKUP = "<backup> ";

  /** Members that depend on the time or on other users of the cluster. */
  private static final Set<String> CHANGING =
      Set.of("digest", "next-run", "order", "snaptime", "meta");

  /** Lists that Proxmox returns in a random order. */
  private static final Set<String> UNORDERED = Set.of("content", "nodes", "resources");

  private static final Map<String, String> RANDOM =
      Map.of(
          "BC:24:11(:\\p{XDigit}{2}){3}", "<mac>",
          "\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}", "<uuid>",
          "\\d{4}_\\d\\d_\\d\\d-\\d\\d_\\d\\d_\\d\\d", "<time>",
          "vzdumptmp\\d+", "vzdumptmp<process>",
          " at /usr/\\S+ line \\d+\\.", "");

  Exchange perform(ApiCall call, List<String> reads) throws InterruptedException {
    String reply = reply(call);
    var state = new TreeMap<String, String>();
    reads.forEach(path -> read(path, state));
    state.replaceAll((_, value) -> plain(value));
    return new Exchange(call, plain(reply), reads, state);
  }

  private String reply(ApiCall call) throws InterruptedException {
    try {
      Upid task = Upid.parse(proxmox.call(resolved(call)).asText());
      if (task == null) {
        return "ok";
      }
      return new ProxmoxTasks(proxmox, time).await(task, _ -> {}) instanceof ProxmoxTasks.Outcome.Ok
          ? "task OK"
          : "task with warnings";
    } catch (ProxmoxException failed) {
      return failure(failed);
    }
  }

  /** The client turns each status into its own kind of exception. */
  private static String failure(ProxmoxException failed) {
    if (failed instanceof ProxmoxException.Unauthenticated
        || failed instanceof ProxmoxException.Untrusted) {
      throw failed;
    }
    return (failed instanceof ProxmoxException.Refused refused
            ? "" + refused.status()
            : failed.getClass().getSimpleName())
        + ": "
        + failed.getMessage();
  }

  private ApiCall resolved(ApiCall call) {
    var parameters = new TreeMap<>(call.parameters());
    parameters.replaceAll((_, value) ->
        value.equals(DIGEST)
            ? digest(call.path())
            : value.startsWith(BACKUP) ? backup(call.path(), value) : value);
    return new ApiCall(call.method(), call.path(), parameters);
  }

  private String digest(String path) {
    String config = path.substring(0, path.lastIndexOf('/')) + "/config";
    return proxmox.call(ApiCall.get(config)).asObject().text("digest", "");
  }

  private String backup(String path, String placeholder) {
    String[] words = placeholder.split(" ", -1);
    String content = "/nodes/" + path.split("/", -1)[2] + "/storage/" + words[1] + "/content";
    return proxmox
        .call(ApiCall.get(content).with("content", "backup").with("vmid", words[2]))
        .objects()
        .stream()
        .map(backup -> backup.text("volid", ""))
        .max(Comparator.naturalOrder())
        .orElse(
            words[1]
                + ":backup/vzdump-"
                + path.split("/", -1)[3]
                + "-"
                + words[2]
                + "-2020_01_01-00_00_00.tar");
  }

  /** Adds what a path returns to the state. Each key starts with the last part of the path. */
  private void read(String path, SortedMap<String, String> state) {
    String name = path.substring(path.lastIndexOf('/') + 1);
    Json answer;
    try {
      String[] query = path.split("[?=]", -1);
      answer =
          proxmox.call(
              query.length == 3
                  ? ApiCall.get(query[0]).with(query[1], query[2])
                  : ApiCall.get(path));
    } catch (ProxmoxException failed) {
      state.put(name, failure(failed));
      return;
    }
    if (name.equals("pending")) {
      for (Json.Obj row : answer.objects()) {
        String key = row.text("key", "");
        if (!CHANGING.contains(key)) {
          add(state, key, row.get("value"));
          add(state, key + " (pending)", row.get("pending"));
          add(state, key + " (deleted)", row.get("delete"));
        }
      }
    } else if (name.equals("current")) {
      add(state, "(status)", answer.asObject().get("status"));
    } else if (name.equals("snapshot")) {
      answer
          .objects()
          .forEach(row ->
              add(
                  state,
                  "(snapshot " + row.text("name") + ")",
                  row.only(List.of("parent", "description", "vmstate", "snapstate"))));
    } else if (name.startsWith("pools?")) {
      Json.Obj pool = answer.objects().getFirst();
      add(state, name + " comment", pool.get("comment"));
      pool.get("members")
          .objects()
          .forEach(member -> state.put(name + " " + member.text("id"), "member"));
    } else {
      answer
          .asObject()
          .members()
          .forEach((key, value) -> {
            if (!CHANGING.contains(key)) {
              add(state, name + " " + key, UNORDERED.contains(key) ? sorted(value) : value);
            }
          });
    }
  }

  private static Json sorted(Json list) {
    return Json.of(Stream.of(text(list).split(",")).sorted().collect(Collectors.joining(",")));
  }

  private static void add(SortedMap<String, String> state, String key, Json value) {
    if (!value.isNull()) {
      state.put(key, text(value));
    }
  }

  /** Perl doesn't distinguish numbers from texts, and doesn't keep the order of members. */
  private static String text(Json value) {
    if (value instanceof Json.Obj object) {
      var members = new TreeMap<String, String>();
      object.members().forEach((key, member) -> members.put(key, text(member)));
      return members.toString();
    }
    return value instanceof Json.Arr
        ? value.elements().stream().map(Side::text).toList().toString()
        : String.valueOf(value.asText());
  }

  private static String plain(String text) {
    String plain = text;
    for (var random : RANDOM.entrySet()) {
      plain = plain.replaceAll(random.getKey(), random.getValue());
    }
    return plain;
  }
}
