package pivm.simulator.api.firewall;

import java.util.List;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Router;
import pivm.simulator.json.Doc;
import pivm.simulator.schema.Cidr;
import pivm.simulator.schema.FirewallFormats;
import pivm.simulator.state.ApiError;

/** IP sets and their entries. An entry is only found by the spelling that it's stored in. */
final class IpSetApi {
  static final String ZERO_PREFIX = "a zero prefix is not allowed in ipset entries";

  private IpSetApi() {}

  static void register(Router router, Level level) {
    String all = level.path + "/ipset";
    String set = all + "/{name}";
    String entry = set + "/{cidr}";
    router.get(all, OpenFile.reading(level, file -> Rows.withDigest(file.content.sets.list())));
    router.post(all, OpenFile.writing(level, file -> file.content.sets.createOrRename(file.call)));
    router.delete(set, OpenFile.writing(level, file -> file.content.sets.delete(file.call)));
    router.get(set, OpenFile.reading(level, file -> Rows.withDigest(entries(file))));
    router.post(set, OpenFile.writing(level, IpSetApi::add));
    router.get(entry, OpenFile.reading(level, file -> need(file, Rows.withDigest(entries(file)))));
    router.put(
        entry, OpenFile.writing(level, file -> describe(file.call, need(file, entries(file)))));
    router.delete(
        entry,
        OpenFile.writing(level, file -> entries(file).removeIf(one -> isAskedFor(file, one))));
  }

  private static List<Doc> entries(OpenFile file) {
    var entries = file.content.sets.rows(file.call);
    Rows.checkDigest(file.call, entries);
    return entries;
  }

  private static boolean isAskedFor(OpenFile file, Doc entry) {
    return file.call.need("cidr").equals(entry.text("cidr"));
  }

  private static Doc need(OpenFile file, List<Doc> entries) {
    return entries.stream()
        .filter(entry -> isAskedFor(file, entry))
        .findFirst()
        .orElseThrow(() -> ApiError.parameter("cidr", "no such IP/Network"));
  }

  private static void add(OpenFile file) {
    var entries = entries(file);
    String cidr = stored(file, file.call.need("cidr"));
    if (entries.stream().anyMatch(entry -> cidr.equals(entry.text("cidr")))) {
      throw ApiError.parameter("cidr", "address '" + cidr + "' already exists");
    }
    if (cidr.endsWith("/0")) {
      throw ApiError.parameter("cidr", ZERO_PREFIX);
    }
    entries.add(describe(file.call, Doc.of("cidr", cidr)));
  }

  private static String stored(OpenFile file, String cidr) {
    if (!FirewallFormats.isAlias(cidr)) {
      return Cidr.normalised(cidr);
    }
    var names =
        new Names(file.level.isGuest() ? file.content : new Ruleset(), file::datacenter, file::sdn);
    if (names.alias(cidr) == null) {
      throw ApiError.die("no such alias '" + Names.withoutScope(cidr) + "'");
    }
    return cidr;
  }

  private static Doc describe(Call call, Doc entry) {
    entry.put("comment", call.get("comment", ""));
    return call.flag("nomatch") ? entry.put("nomatch", 1) : entry.remove("nomatch");
  }
}
