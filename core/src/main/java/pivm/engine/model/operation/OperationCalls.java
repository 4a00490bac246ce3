package pivm.engine.model.operation;

import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.HighAvailability;
import pivm.engine.model.manifest.SecretReader;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.manifest.SecretVariables;
import pivm.engine.model.manifest.Setting;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.schema.ApiHistory;

/**
 * Converts operations to API calls, and builds those with many parameters. Paths and parameters are
 * from the API schema of Proxmox VE 9.2.
 */
public final class OperationCalls {

  private final SecretReader secrets;

  /**
   * @param secrets reads secrets; only used if the call contains one
   */
  public OperationCalls(SecretReader secrets) {
    this.secrets = secrets;
  }

  /**
   * Returns the call for an operation.
   *
   * @param node the guest's current node (for a clone, that of its source)
   * @param digest the digest of the config that the operation is based on, if the call supports it;
   *     null to omit it
   * @throws IllegalArgumentException for {@link Operation.SetDiskOptions}, which depends on the
   *     current config
   */
  public ApiCall of(Operation.Call operation, String node, @Nullable String digest) {
    return operation
        .facts()
        .sentTo(new Destination(operation.type(), operation.vmid(), node, digest, secrets));
  }

  /** The guest that a call goes to. Paths are relative to the guest's own. */
  record Destination(
      GuestType type, int vmid, String node, @Nullable String digest, SecretReader secrets) {
    private String all() {
      return "/nodes/" + node + "/" + type.apiName();
    }

    ApiCall post(String path) {
      return ApiCall.post(all() + "/" + vmid + path);
    }

    ApiCall put(String path) {
      return ApiCall.put(all() + "/" + vmid + path);
    }

    ApiCall delete(String path) {
      return ApiCall.delete(all() + "/" + vmid + path);
    }

    ApiCall withDigest(ApiCall call) {
      return digest == null ? call : call.with("digest", digest);
    }

    ApiCall create(Operation.Create create) {
      return settings(ApiCall.post(all()).with("vmid", vmid), create.parameters());
    }

    ApiCall resize(Operation.Resize resize) {
      return withDigest(
          put("/resize").with("disk", resize.disk()).with("size", resizeText(resize.bytes())));
    }

    ApiCall deleteSnapshot(Operation.DeleteSnapshot snapshot) {
      ApiCall call = delete("/snapshot/" + snapshot.name());
      return snapshot.force() ? call.with("force", true) : call;
    }

    ApiCall handOver(Operation.HandOver handOver) {
      boolean vm = handOver.type() == GuestType.QEMU;
      return post(vm ? "/move_disk" : "/move_volume")
          .with(vm ? "disk" : "volume", handOver.disk())
          .with("target-vmid", handOver.to())
          .with(vm ? "target-disk" : "target-volume", handOver.disk());
    }

    ApiCall backup(Operation.Backup backup) {
      ApiCall call =
          ApiCall.post("/nodes/" + node + "/vzdump")
              .with("vmid", backup.vmid())
              .with("storage", backup.storage())
              .with("mode", backup.mode())
              .with("compress", "zstd")
              .with("protected", true)
              .with("remove", false)
              .with("notes-template", backup.notes());
      if (backup.options() != null) {
        for (var option : backup.options().entrySet()) {
          call = call.with(option.getKey(), option.getValue());
        }
      }
      return call;
    }

    ApiCall removeBackup(Operation.RemoveBackup remove) {
      String volume =
          "/nodes/" + node + "/storage/" + remove.storage() + "/content/" + remove.volume();
      return remove.release()
          ? ApiCall.put(volume).with("protected", false)
          : ApiCall.delete(volume);
    }

    ApiCall copy(Operation.Clone clone) {
      ApiCall call =
          ApiCall.post(all() + "/" + clone.source() + "/clone")
              .with("newid", clone.vmid())
              .with("full", clone.full())
              .with(clone.type() == GuestType.QEMU ? "name" : "hostname", clone.name());
      call = clone.target() == null ? call : call.with("target", clone.target());
      call = clone.storage() == null ? call : call.with("storage", clone.storage());
      call = clone.format() == null ? call : call.with("format", clone.format());
      call = clone.snapshot() == null ? call : call.with("snapname", clone.snapshot());
      call = clone.description() == null ? call : call.with("description", clone.description());
      return clone.pool() == null ? call : call.with("pool", clone.pool());
    }

    /**
     * A VM's config is changed in a task, because the change may allocate disks. Proxmox has no
     * such asynchronous call for containers.
     */
    ApiCall configure(Operation.Configure configure) {
      ApiCall call = configure.type() == GuestType.QEMU ? post("/config") : put("/config");
      call = settings(call, configure.set());
      if (!configure.delete().isEmpty()) {
        call = call.with("delete", String.join(",", configure.delete()));
      }
      if (!configure.revert().isEmpty()) {
        call = call.with("revert", String.join(",", configure.revert()));
      }
      return withDigest(call);
    }

    ApiCall moveDisk(Operation.MoveDisk move) {
      if (move.type() == GuestType.QEMU) {
        ApiCall call =
            post("/move_disk")
                .with("disk", move.disk())
                .with("storage", move.storage())
                .with("delete", false);
        return withDigest(move.format() == null ? call : call.with("format", move.format()));
      }
      return withDigest(
          post("/move_volume")
              .with("volume", move.disk())
              .with("storage", move.storage())
              .with("delete", false));
    }

    ApiCall migrate(Operation.Migrate migrate) {
      ApiCall call = post("/migrate").with("target", migrate.target());
      if (!migrate.storages().isEmpty()) {
        call =
            call.with(
                migrate.type() == GuestType.QEMU ? "targetstorage" : "target-storage",
                migrate.storages().entrySet().stream()
                    .map(one -> one.getKey() + ":" + one.getValue())
                    .collect(Collectors.joining(",")));
      }
      if (!migrate.running()) {
        return call;
      }
      return migrate.type() == GuestType.QEMU
          ? call.with("online", true).with("with-local-disks", true)
          : call.with("restart", true);
    }

    private ApiCall settings(ApiCall call, Map<String, Setting> settings) {
      ApiCall more = call;
      for (var entry : settings.entrySet()) {
        more =
            switch (entry.getValue()) {
              case Setting.Value(String text) ->
                  more.with(entry.getKey(), ApiHistory.portable(entry.getKey(), text));
              // The sender puts these into env, together with the secrets that the container keeps.
              case Setting.Secret _ when SecretVariables.isKey(entry.getKey()) -> more;
              case Setting.Secret(SecretReference reference) ->
                  more.withSecret(entry.getKey(), secrets.read(reference, vmid, entry.getKey()));
              case Setting.Unset _ -> more;
            };
      }
      return more;
    }
  }

  static ApiCall pool(Operation.SetPool move) {
    return move.pool() == null
        ? ApiCall.put("/pools")
            .with("poolid", String.valueOf(move.from()))
            .with("vms", move.vmid())
            .with("delete", true)
        : ApiCall.put("/pools")
            .with("poolid", move.pool())
            .with("vms", move.vmid())
            .with("allow-move", true);
  }

  public static ApiCall ha(Operation.SetHa set) {
    String service = serviceId(set.type(), set.vmid());
    ApiCall call =
        set.exists()
            ? ApiCall.put("/cluster/ha/resources/" + service)
            : ApiCall.post("/cluster/ha/resources").with("sid", service);
    for (var setting : set.further().entrySet()) {
      call = call.with(setting.getKey(), setting.getValue());
    }
    HighAvailability ha = set.ha();
    call = ha.state() == null ? call : call.with("state", ha.state());
    call = ha.failback() == null ? call : call.with("failback", ha.failback());
    call = ha.maxRestart() == null ? call : call.with("max_restart", ha.maxRestart());
    call = ha.autoRebalance() == null ? call : call.with("auto-rebalance", ha.autoRebalance());
    return ha.maxRelocate() == null ? call : call.with("max_relocate", ha.maxRelocate());
  }

  /** Returns the id of a guest as an HA resource: {@code vm:100} or {@code ct:200}. */
  public static String serviceId(GuestType type, int vmid) {
    return (type == GuestType.QEMU ? "vm:" : "ct:") + vmid;
  }

  /**
   * Proxmox rounds sizes that are given in bytes, so the size is sent in the largest unit that
   * represents it exactly.
   */
  private static String resizeText(long bytes) {
    String[] units = {"", "K", "M", "G", "T"};
    int unit = 0;
    long amount = bytes;
    while (unit < units.length - 1 && amount % 1024 == 0) {
      amount /= 1024;
      unit++;
    }
    return amount + units[unit];
  }
}
