package pivm.cli.journeys;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** After a bad update, the old version runs again. */
class UpdateJourneyTest extends Journey {
  @Test
  void aContainerIsRolledBack() throws Exception {
    Guest app = container("journey-app");
    update("containers", app);

    type("pivm rollback journey-app");

    assertThat(app.booted().run("journey-app")).isEqualTo("1");
  }

  @Test
  void aVmIsRolledBack() throws Exception {
    Guest app = vm("journey-app");
    update("vms", app);

    type("pivm rollback journey-app");

    assertThat(app.booted().run("journey-app")).isEqualTo("1");
  }

  @Test
  void aContainerWithABindMountIsRestoredEvenAfterSmallEdits() throws Exception {
    addFolder("backup");
    type("pivm config set rails.backupStorage=journey-folder");
    node.run("install -d -o 100000 " + Node.FOLDER + "/media");
    Guest app = container("journey-app", "mp0=$FOLDER/media,mp=/media");
    update("containers", app);
    String before = backup(app, "journey-folder");
    app.run("echo film >/media/new");
    type("pivm guest set journey-app memory=600 --apply");
    type("pivm guest set journey-app memory=700 --apply");

    type("pivm guest restore journey-app --start --backup " + before);

    assertThat(app.booted().run("journey-app; cat /media/new").lines())
        .containsExactly("1", "film");
  }

  private void update(String kind, Guest guest) throws Exception {
    guest.installOutdatedApp();
    type("pivm update " + kind + " " + guest.name());
    assertThat(guest.booted().run("journey-app")).isEqualTo("2");
  }
}
