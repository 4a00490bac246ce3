package pivm.engine.report.inside;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inside.GuestInside;
import pivm.engine.model.inside.GuestInside.Part;
import pivm.engine.model.inside.GuestLook;
import pivm.engine.model.inventory.ClusterHealth;
import pivm.engine.report.TroubleText;
import pivm.proxmox.json.Json;

/** A look at a guest for programs. A list that wasn't read is null, and not empty. */
public record LookJson(LookText text) {

  /**
   * @param command words a next step
   */
  public Json.Obj of(Function<Finding.Next, String> command) {
    GuestLook look = text.look();
    ClusterHealth.Preceding before = look.before();
    Json.Builder form =
        Json.object()
            .put("vmid", look.guest().vmid())
            .put("name", look.guest().name())
            .put("state", look.guest().power().word())
            .put("wrong", text.isWrong())
            .put("complete", text.isWhole())
            .put("findings", Json.array(text.findings(), one -> finding(one, command)))
            .put("troubles", TroubleText.json(look.troubles()))
            .putIfPresent("change", before == null ? null : before.id())
            .putIfPresent("changed_before", before == null ? null : before.what())
            .putIfPresent(
                "way_back", before == null || before.wayBack().isEmpty() ? null : before.wayBack())
            .put(
                "checks",
                Json.array(
                    look.checks(),
                    one ->
                        Json.object()
                            .put("declared", one.declared())
                            .put(
                                "passes",
                                one.passes() == null ? Json.Null.NULL : Json.of(one.passes()))
                            .put("message", one.words())
                            .build()))
            .putIfPresent("update", look.updateCommand().isEmpty() ? null : look.updateCommand());
    GuestInside inside = look.inside();
    return inside == null ? form.build() : facts(form, inside).build();
  }

  private static Json finding(Finding one, Function<Finding.Next, String> command) {
    return Json.object()
        .put("level", one.level().word())
        .put("kind", one.kind())
        .put("message", one.text())
        .put("since", time(one.since()))
        .put("log", Json.texts(one.lastLines()))
        .putIfPresent("next", one.next() == null ? null : command.apply(one.next()))
        .build();
  }

  private Json.Builder facts(Json.Builder form, GuestInside inside) {
    GuestLook look = text.look();
    GuestInside.Machine machine = inside.machine();
    Json.Builder unread = Json.object();
    inside.unread().forEach((part, why) -> unread.put(word(part), why));
    return form.put("unread", unread.build())
        .put(
            "machine",
            Json.object()
                .put("release", look.shown(machine.release()))
                .put("started", time(machine.started()))
                .put("cores", machine.cores())
                .put("memory", machine.memory())
                .put("memory_used", machine.memoryUsed())
                .put(
                    "restart_due",
                    inside.hasRead(Part.MACHINE)
                        ? Json.of(!machine.restartDue().isEmpty())
                        : Json.Null.NULL)
                .put("hostname", look.shown(inside.network().name()))
                .build())
        .put(
            "addresses",
            list(
                inside,
                Part.ADDRESSES,
                inside.network().cards(),
                one ->
                    Json.object()
                        .put("card", look.shown(one.name()))
                        .put(
                            "addresses",
                            Json.texts(one.addresses().stream().map(text::address).toList()))))
        .put(
            "dns",
            list(
                inside,
                Part.DNS,
                inside.network().nameservers(),
                one -> Json.object().put("server", text.address(one))))
        .put(
            "file_systems",
            list(
                inside,
                Part.FILE_SYSTEMS,
                inside.fileSystems(),
                one ->
                    Json.object()
                        .put("path", look.shown(one.path()))
                        .put("type", look.shown(one.type()))
                        .put("disk", look.shown(one.disk()))
                        .put("size", one.size())
                        .put("used", one.used())
                        .put("free", one.free())
                        .put("percent", one.percent())
                        .put("inodes_percent", one.inodePercent())))
        .put(
            "services",
            list(
                inside,
                Part.SERVICES,
                inside.services(),
                one ->
                    Json.object()
                        .put("name", look.shown(one.name()))
                        .put("state", word(one.state()))
                        .put("since", time(one.since()))))
        .put(
            "containers",
            list(
                inside,
                Part.CONTAINERS,
                inside.containers(),
                one ->
                    Json.object()
                        .put("name", look.shown(one.name()))
                        .put("state", one.state())
                        .put("health", one.health())
                        .put("restarts", one.restarts())
                        .put("exit_code", one.exitCode())))
        .put(
            "ports",
            list(
                inside,
                Part.PORTS,
                inside.ports(),
                one ->
                    Json.object()
                        .put("protocol", one.protocol())
                        .put("address", one.address())
                        .put("port", one.number())
                        .put("program", look.shown(one.program()))))
        .put(
            "killed",
            list(
                inside,
                Part.KILLED,
                inside.killed(),
                one ->
                    Json.object()
                        .put("program", look.shown(one.program()))
                        .put("at", time(one.at()))))
        .put(
            "processes",
            list(
                inside,
                Part.PROCESSES,
                inside.busiest(),
                one ->
                    Json.object()
                        .put("pid", one.pid())
                        .put("program", look.shown(one.program()))
                        .put("cpu_percent", Math.round(one.cpu() * 100))
                        .put("memory", one.memory())));
  }

  private static <T> Json list(
      GuestInside inside, Part part, List<T> all, Function<T, Json.Builder> form) {
    return all.isEmpty() && !inside.hasRead(part)
        ? Json.Null.NULL
        : Json.array(all, one -> form.apply(one).build());
  }

  private static String word(Enum<?> one) {
    return one.name().toLowerCase(Locale.ROOT);
  }

  private static Json time(@Nullable Instant at) {
    return at == null
        ? Json.Null.NULL
        : Json.of(Instant.ofEpochSecond(at.getEpochSecond()).toString());
  }
}
