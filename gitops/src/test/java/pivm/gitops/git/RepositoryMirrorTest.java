package pivm.gitops.git;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.assertj.core.api.ThrowableAssert;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("user")
class RepositoryMirrorTest {
  @TempDir Path folder;
  private Author anna;

  @BeforeEach
  void begin() throws Exception {
    anna = Author.in(folder.resolve("work"));
  }

  private RepositoryMirror mirror() throws Exception {
    return mirror(anna.folder().toString());
  }

  private RepositoryMirror mirror(String address) throws Exception {
    var access = new GitAccess(folder.resolve("key"), folder.resolve("known_hosts"), null);
    return RepositoryMirror.open(
        folder.resolve("mirror.git"), RepositoryAddress.of(address), access);
  }

  private Path written(String below) throws Exception {
    RepositoryMirror mirror = mirror();
    return new CommitManifests(mirror, folder.resolve("commits")).of(mirror.fetch("main"), below);
  }

  private static void assertUnusable(ThrowableAssert.ThrowingCallable call, String reason) {
    assertThatThrownBy(call)
        .asInstanceOf(InstanceOfAssertFactories.type(GitException.class))
        .satisfies(refused -> {
          assertThat(refused.kind()).isEqualTo(GitException.Kind.UNUSABLE);
          assertThat(refused.reason()).contains(reason);
        });
  }

  @Test
  void fetchesTheNewestCommitAndKnowsWhatFollowsFromWhat() throws Exception {
    String first = anna.commit("First");
    RepositoryMirror mirror = mirror();
    assertThat(mirror.fetch("main").title())
        .isEqualTo(first.substring(0, 7) + " \"First\" by Anna");
    String second = anna.commit("Second");
    Commit newest = mirror.fetch("main");
    assertThat(newest.id()).isEqualTo(second);
    assertThat(mirror.descends(newest, first)).isTrue();
    assertThat(mirror.between(first, newest, 9)).containsExactly(newest);

    anna.git("checkout", "-q", "--orphan", "other");
    String other = anna.commit("Elsewhere");
    anna.git("branch", "-f", "main", other);
    Commit rewritten = mirror.fetch("main");
    assertThat(rewritten.id()).isEqualTo(other);
    assertThat(mirror.descends(rewritten, first)).isFalse();
  }

  @Test
  void aCommitMayNameATimeThatThereIsNot() throws Exception {
    String good = anna.git("cat-file", "commit", anna.commit("First"));
    Path odd = folder.resolve("odd");
    for (String time : List.of("99999999999999999", "99999999999999999999")) {
      Files.writeString(odd, good.replaceAll("(?m)^(committer .*>) \\d+", "$1 " + time));
      String id = anna.git("hash-object", "-t", "commit", "-w", "--literally", odd.toString());
      anna.git("update-ref", "refs/heads/main", id.strip());
      assertThat(mirror().fetch("main").id()).isEqualTo(id.strip());
    }
  }

  @Test
  void aDamagedCopyIsFetchedAnew() throws Exception {
    String first = anna.commit("First");
    mirror().fetch("main");
    Path refs = folder.resolve("mirror.git/refs");
    Files.move(refs, folder.resolve("gone"));
    assertThat(mirror().fetch("main").id()).isEqualTo(first);
  }

  @Test
  void aMissingBranchAndAMissingServerAreToldApart() throws Exception {
    anna.commit("First");
    assertThatThrownBy(() -> mirror().fetch("release"))
        .asInstanceOf(InstanceOfAssertFactories.type(GitException.class))
        .returns(GitException.Kind.MISSING, GitException::kind);
    assertThatThrownBy(() -> mirror().fetch("release"))
        .hasMessageContaining("it has no branch release; there is main");
    assertThatThrownBy(() -> mirror("http://127.0.0.1:1/none.git").fetch("main"))
        .asInstanceOf(InstanceOfAssertFactories.type(GitException.class))
        .returns(GitException.Kind.UNREACHABLE, GitException::kind);
  }

  /** As on most git servers; only root can make such a folder. */
  @Test
  void aFolderOfAnotherUserIsReadAndWrittenAsThatUser() throws Exception {
    assumeTrue("root".equals(System.getProperty("user.name")), "it takes root");
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    String first = anna.commit("First");
    Path hook = anna.folder().resolve(".git/hooks/post-receive");
    Files.createDirectories(hook.resolveSibling(""));
    Files.writeString(hook, "#!/bin/sh\nid -u > hook-ran-as\n");
    Files.setPosixFilePermissions(hook, PosixFilePermissions.fromString("rwxr-xr-x"));
    try (var files = Files.walk(anna.folder())) {
      for (Path file : files.toList()) {
        Files.setAttribute(file, "unix:uid", 1234);
        Files.setAttribute(file, "unix:gid", 1234);
      }
    }
    RepositoryMirror mirror = mirror();
    Commit head = mirror.fetch("main");
    assertThat(head.id()).isEqualTo(first);
    assertThatThrownBy(() -> mirror().fetch("release"))
        .hasMessageContaining("it has no branch release; there is main");

    var access = new GitAccess(folder.resolve("key"), folder.resolve("known_hosts"), null);
    var outgoing =
        new OutgoingCommits(mirror, RepositoryAddress.of(anna.folder().toString()), access);
    outgoing.send(head, "pivm/proposal");
    Path git = anna.folder().resolve(".git");
    assertThat(Files.getAttribute(git.resolve("refs/heads/pivm/proposal"), "unix:uid"))
        .isEqualTo(1234);
    assertThat(git.resolve("hook-ran-as")).hasContent("1234");
  }

  @Test
  void whatGitDoesNotServeIsNotAway() {
    String said = "fatal: detected dubious ownership in repository at '/srv/git/x'";
    assertThat(GitErrors.refused(said, "main", "read it").kind())
        .isEqualTo(GitException.Kind.REFUSED);
  }

  @Test
  void writesManifestsAndScriptsButNeitherSettingsNorLargeFiles() throws Exception {
    anna.write("variables.json", "{}");
    anna.write("compute/guest/variables.json", "{}");
    anna.write("setup/web.sh", "true\n");
    Files.write(anna.folder().resolve("image.iso"), new byte[3 << 20]);
    anna.commit("All kinds");
    Path tree = written("");
    assertThat(tree.resolve(Author.GUESTS)).hasContent("[]\n// All kinds");
    assertThat(tree.resolve("setup/web.sh")).exists();
    assertThat(tree.resolve("variables.json")).doesNotExist();
    assertThat(tree.resolve("compute/guest/variables.json")).doesNotExist();
    assertThat(tree.resolve("image.iso")).doesNotExist();
  }

  @Test
  void takesManifestsFromTheFolderThatIsNamed() throws Exception {
    anna.write("clusters/home/" + Author.GUESTS, "[]\n");
    anna.commit("Two clusters");
    assertThat(written("clusters/home").resolve(Author.GUESTS)).hasContent("[]");
    assertUnusable(() -> written("clusters/away"), "there is no clusters/away/compute/guest");
  }

  @Test
  void aLinkInThePlaceOfAManifestIsNotOverlooked() throws Exception {
    anna.commit("First");
    Files.createSymbolicLink(
        anna.folder().resolve("compute/guest/web.json"), Path.of("/etc/passwd"));
    anna.commit("Linked");
    assertUnusable(() -> written(""), "compute/guest/web.json is a link");
  }

  @Test
  void aPathThatLeadsOutOfTheFolderIsRefused() throws Exception {
    anna.commit("First");
    String blob = anna.git("hash-object", "-w", Author.GUESTS).strip();
    // No git would check this out; a hostile server can send it.
    Path entry = folder.resolve("entry");
    String inner = tree(entry, "100644 blob " + blob + "\tevil.json\n");
    String outer = tree(entry, "040000 tree " + inner + "\t..\n");
    String commit = anna.git("commit-tree", outer, "-m", "Out").strip();
    anna.git("update-ref", "refs/heads/main", commit);
    assertUnusable(() -> written(""), "../evil.json");
  }

  private String tree(Path entry, String text) throws Exception {
    Files.writeString(entry, text);
    return Author.run(
            List.of("sh", "-c", "git -C '" + anna.folder() + "' mktree < '" + entry + "'"),
            Map.of())
        .strip();
  }

  @Test
  void forgetsOldCommitsButNotWhatIsKept() throws Exception {
    anna.commit("First");
    RepositoryMirror mirror = mirror();
    var manifests = new CommitManifests(mirror, folder.resolve("commits"));
    Path first = manifests.of(mirror.fetch("main"), "");
    String second = anna.commit("Second");
    Path later = manifests.of(mirror.fetch("main"), "");
    manifests.forget(List.of(second), Instant.now().plusSeconds(60));
    assertThat(first).doesNotExist();
    assertThat(later).exists();
  }

  @Test
  void onlyAllowedSshKeysSign() throws Exception {
    String boss = key("boss");
    String stranger = key("stranger");
    Path allowed = folder.resolve("signers");
    Files.writeString(allowed, "boss@example.org " + Files.readString(Path.of(boss + ".pub")));
    var signers = new AllowedSigners(allowed, null);
    anna.git("config", "gpg.format", "ssh");

    assertThat(signer(signers, "-S" + boss)).isEqualTo("boss@example.org");
    assertUnusable(() -> signer(signers, "-S" + stranger), "is not signed with a trusted key");
    assertUnusable(() -> signer(signers), "it is not signed");
    assertUnusable(
        () -> signer(new AllowedSigners(null, folder.resolve("keyring")), "-S" + boss),
        "no key of that type is allowed");
  }

  private String key(String name) throws Exception {
    assumeTrue(Files.isExecutable(Path.of("/usr/bin/ssh-keygen")), "ssh isn't installed");
    String key = folder.resolve(name).toString();
    Author.run(List.of("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key), Map.of());
    return key;
  }

  private String signer(AllowedSigners signers, String... options) throws Exception {
    anna.commit("Change " + System.nanoTime(), options);
    RepositoryMirror mirror = mirror();
    return mirror.signer(mirror.fetch("main"), signers);
  }

  @Test
  void aCertificateOfOnesOwnSignsNothing() throws Exception {
    assumeTrue(Files.isExecutable(Path.of("/usr/bin/gpgsm")), "gpgsm isn't installed");
    Path keys = Files.createTempDirectory(Path.of("/tmp"), "gpg");
    Path others = Files.createTempDirectory(Path.of("/tmp"), "gpg");
    var signs = new Author(anna.folder(), Map.of("GNUPGHOME", keys.toString()));
    Files.writeString(keys.resolve("gpgsm.conf"), "include-certs -1\ndisable-crl-checks\n");
    Files.writeString(
        keys.resolve("wanted"),
        """
        %no-protection
        Key-Type: RSA
        Key-Length: 2048
        Key-Usage: sign
        Serial: random
        Name-DN: CN=Boss
        Name-Email: boss@example.org
        """);
    try {
      Author.run(
          List.of(
              "sh",
              "-c",
              "cd $GNUPGHOME && gpgsm --batch --pinentry-mode loopback --gen-key wanted > cert;"
                  + " gpgsm --import cert; gpgsm -k --with-colons"
                  + " | awk -F: '/^fpr/ {print $10 \" S relax\"}' > trustlist.txt;"
                  + " gpgconf --kill all"),
          signs.environment());
      signs.git("config", "gpg.format", "x509");
      signs.commit("Signed", "-Sboss@example.org");
      RepositoryMirror mirror = mirror();
      Commit commit = mirror.fetch("main");
      assertUnusable(
          () -> mirror.signer(commit, new AllowedSigners(null, others)),
          "is not signed with a trusted key");
    } finally {
      Author.run(List.of("gpgconf", "--kill", "all"), signs.environment());
    }
  }

  @Test
  void onlyAllowedGpgKeysSign() throws Exception {
    assumeTrue(Files.isExecutable(Path.of("/usr/bin/gpg")), "gpg isn't installed");
    // Its agent's socket has no room for a long path.
    Path keys = Files.createTempDirectory(Path.of("/tmp"), "gpg");
    var signs = new Author(anna.folder(), Map.of("GNUPGHOME", keys.toString()));
    try {
      Author.run(
          List.of(
              "gpg",
              "--batch",
              "--quiet",
              "--passphrase",
              "",
              "--quick-generate-key",
              "Boss <boss@example.org>",
              "ed25519",
              "sign",
              "never"),
          signs.environment());
      signs.commit("Signed", "-Sboss@example.org");
      RepositoryMirror mirror = mirror();
      Commit commit = mirror.fetch("main");
      assertThat(mirror.signer(commit, new AllowedSigners(null, keys)))
          .contains("boss@example.org");
      Path others = Files.createTempDirectory(Path.of("/tmp"), "gpg");
      assertUnusable(
          () -> mirror.signer(commit, new AllowedSigners(null, others)),
          "is not signed with a trusted key");
    } finally {
      Author.run(List.of("gpgconf", "--kill", "all"), signs.environment());
    }
  }

  @Test
  void severalProcessesFetchTheSameCommitAtOnce() throws Exception {
    RepositoryMirror mirror = mirror();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int round = 0; round < 4; round++) {
        String newest = anna.commit("Round " + round);
        Callable<String> fetch = () -> mirror.fetch("main").id();
        for (Future<String> fetched : threads.invokeAll(Collections.nCopies(4, fetch))) {
          assertThat(fetched.get()).isEqualTo(newest);
        }
      }
    }
  }
}
