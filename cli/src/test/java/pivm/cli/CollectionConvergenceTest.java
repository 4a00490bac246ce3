package pivm.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import pivm.engine.ExitCode;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.CollectionReader;
import pivm.engine.kinds.datacenter.ClusterCollections;

/**
 * Whatever passes {@code validate} is in sync after one apply, both when it is created and when it
 * is changed, and importing it gives an empty plan. The normal build always uses the same values;
 * {@code -Dpivm.seed=N} tests others.
 */
@Tag("long")
class CollectionConvergenceTest extends CollectionsFixture {
  static final List<ClusterCollection> ALL = ClusterCollections.BASIC;

  private static final long USUAL_SEED = 1;
  private static final long SEED = Long.getLong("pivm.seed", USUAL_SEED);
  private static final int OBJECTS = 14;

  /** By collection, the fields that each kind of object is created with and keeps. */
  private static final Map<String, List<String>> BASES =
      Map.of(
          "storages",
          List.of(
              "'type': 'dir', 'path': '/srv/a'",
              "'type': 'btrfs', 'path': '/srv/b'",
              "'type': 'nfs', 'server': 'nas', 'export': '/e'",
              "'type': 'cifs', 'server': 'nas', 'share': '共有'",
              "'type': 'cephfs'",
              "'type': 'rbd'",
              "'type': 'pbs', 'server': '::1', 'datastore': 'd'",
              "'type': 'lvm', 'vgname': 'vg'",
              "'type': 'lvmthin', 'vgname': 'vg', 'thinpool': 'data'",
              "'type': 'zfspool', 'pool': 'tank'",
              "'type': 'iscsi', 'portal': 'san:3260', 'target': 't'",
              "'type': 'iscsidirect', 'portal': 'san', 'target': 't'",
              "'type': 'zfs', 'portal': 'san', 'target': 't', 'pool': 'p', 'blocksize': '8k', 'iscsiprovider': 'LIO'",
              "'type': 'esxi', 'server': 'esx', 'username': 'u', 'password': {'secret': 'env:NAS'}"),
          "pools",
          List.of("'state': 'present'"),
          "backup-jobs",
          List.of("'storage': 'local', 'all': true", "'storage': 'local', 'vmid': [101]"),
          "metric-servers",
          List.of(
              "'type': 'graphite', 'server': 'a', 'port': 1",
              "'type': 'influxdb', 'server': 'a', 'port': 1",
              "'type': 'opentelemetry', 'server': 'a', 'port': 1"));

  /** Fields whose values refer to other objects, or that only root@pam may set. */
  private static final String NEEDS_MORE =
      "base|nodes?|pool|master-pubkey|encryption-key|script|dumpdir|tmpdir";

  /** Any of these is tried for any field. */
  private static final List<String> VALUES =
      """
      null|true|false|0|1|4|-1|600|'007'|'0'|''|'yes'|'no'|'word'|'two words'|'a,b'|'a\\nb'|' à '
      'Büro'|'Büro – х'|'/'|'/mnt/x'|'/mnt/x/'|'8k'|'3k'|'raw'|'qcow2'|'subvol'|'stop'|'zstd'|'tcp'
      'images'|'backup'|'none'|['iso', 'snippets']|'images,rootdir'|'import'|['/a,b', '', '/–']
      'iso=i,backup=b'|{'images': 'disks'}|'iso=../x'|'keep-last=0'|'keep-all=0,keep-daily=02'
      'keep-all=true'|'keep-all=1,keep-last=1'|'keep-last=1, keep-yearly=0'|'default=1.5'
      'max-workers=2'|'storage=local'|'on,storage=local'|'02:00'|'*/15'|'sat..mon 1:5 UTC'|'24:00'
      'semi-annually'|'{{node}}\\\\n'|'{{name}}'|'C:\\\\x'|'a@b.c;root'|'10.0.0.1 10.0.0.2:6789'
      {'secret': 'env:NAS'}|102|'LONG'
      """
          .replace("LONG", "ü".repeat(100))
          .lines()
          .flatMap(line -> Stream.of(line.split("\\|")))
          .toList();

  private final Random random = new Random(SEED);

  @ParameterizedTest
  @FieldSource("ALL")
  void whatValidatesConverges(ClusterCollection row) throws IOException {
    for (boolean creating : List.of(true, false)) {
      List<String> entries = new ArrayList<>();
      for (int i = 0; i < OBJECTS; i++) {
        entries.add(entry(row, i, creating));
      }
      declare(row.word(), String.join(",\n", entries));
      inSync(approved(), entries);
    }
    Files.delete(folder.resolve(row.manifest()));
    InProcess.Result imported = here().run("import", row.word());
    assertThat(imported.err()).as("seed %d", SEED).doesNotContain("left out");
    inSync(imported, List.of());
  }

  private void inSync(InProcess.Result result, List<String> entries) {
    for (InProcess.Result one : List.of(result, here().run("plan", "--detailed-exitcode"))) {
      assertThat(one.exit()).as("seed %d: %s%n%s", SEED, one, entries).isEqualTo(ExitCode.DONE);
    }
  }

  /** Tries random values for every field, and keeps those that validate. */
  private String entry(ClusterCollection row, int number, boolean creating) {
    List<String> bases = Objects.requireNonNull(BASES.get(row.word()));
    String entry = "{'id': 'x" + number + "', " + bases.get(number % bases.size());
    for (CollectionField field : row.fields().values()) {
      String name = field.name();
      boolean fixed = field.fixed() || name.matches("snapshot-as-volume-chain|server");
      int tries = field.needed() ? Integer.MAX_VALUE : 8;
      if (entry.contains("'" + name + "':") || name.matches(NEEDS_MORE) || (fixed && !creating)) {
        continue;
      }
      for (int i = 0; i < tries; i++) {
        String longer = entry + ", '" + name + "': " + VALUES.get(random.nextInt(VALUES.size()));
        String text = ("{'" + row.list() + "': [" + longer + "}]}").replace('\'', '"');
        if (!CollectionReader.read(row, "", text).hasErrors()) {
          entry = longer;
          break;
        }
      }
    }
    return entry + "}";
  }

  /** The changes that need no approval run first, which can change what the others cause. */
  private InProcess.Result approved() {
    InProcess.Result result = here().confirmed("apply", "--yes");
    return result.exit() == ExitCode.UNCONFIRMED ? here().confirmed("apply", "--yes") : result;
  }
}
