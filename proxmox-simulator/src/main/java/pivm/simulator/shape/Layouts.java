package pivm.simulator.shape;

import java.time.Duration;
import java.util.List;
import pivm.simulator.Seeding;
import pivm.simulator.state.Backups;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Hardware;
import pivm.simulator.state.Hardware.Cpu;

/** What each shape consists of. */
final class Layouts {
  private static final String RETENTION = "keep-daily=7,keep-monthly=6,keep-weekly=4";
  private static final String DISKS = "images,rootdir";
  private static final String KEY =
      "5e:1c:0b:7a:93:d4:26:f8:41:aa:6d:30:c9:87:12:ef:58:b3:04:7c:e1:9d:62:35:fa:0e:48:b6:21:d7:83:9c";

  private Layouts() {}

  static void single(Site site) {
    var node = site.node("pve-1", "Europe/Berlin", Cpu.CORE_I5, 6, 32);
    node.hardware()
        .usb()
        .add(new Hardware.Usb("10c4:ea60", "1-2", "Sonoff Zigbee 3.0 USB Dongle Plus"));
    site.local();
    site.storage(
        "local-lvm", "lvmthin", 800, "vgname", "pve", "thinpool", "data", "content", DISKS);
    // The job has no retention of its own, so the storage's applies.
    var disk =
        site.storage(
            "usb-disk",
            "dir",
            2000,
            "path",
            "/mnt/usb-disk",
            "is_mountpoint",
            "1",
            "content",
            "backup",
            "prune-backups",
            RETENTION);
    var db = site.vm(Shape.VM, "db", "pve-1", "local-lvm");
    var wiki = site.container(Shape.CONTAINER, "wiki", "pve-1", "local-lvm");
    var home =
        site.vm(
            102,
            "home",
            "pve-1",
            "local-lvm",
            "bios: ovmf",
            "efidisk0: local-lvm:vm-102-disk-1,efitype=4m,size=4M",
            "usb0: host=10c4:ea60");
    var media =
        site.container(103, "media", "pve-1", "local-lvm", "mp0: /mnt/usb-disk/media,mp=/media");
    var files =
        site.vm(
            104,
            "files",
            "pve-1",
            "local-lvm",
            "scsi1: local-lvm:vm-104-disk-1,backup=0,size=200G");
    site.job("nightly", disk, List.of(db, wiki, home, media, files), "all", "1");
    site.backup(home, disk, 12).protect(true);
    site.snapshot(home, "before_upgrade", 20);
  }

  static void zfs(Site site) {
    site.node("pve-1", "America/New_York", Cpu.RYZEN, 16, 64);
    site.node("pve-2", "America/New_York", Cpu.RYZEN, 16, 64);
    site.cluster().quorumDevice(Cluster.QuorumDevice.CONNECTED);
    site.local();
    site.storage(
        "local-zfs",
        "zfspool",
        900,
        "pool",
        "rpool/data",
        "mountpoint",
        "/rpool/data",
        "sparse",
        "1",
        "content",
        DISKS);
    var nas =
        site.storage(
            "nas",
            "nfs",
            4000,
            "server",
            "10.213.8.5",
            "export",
            "/volume1/proxmox",
            "content",
            "backup,iso");
    var db = site.vm(Shape.VM, "db", "pve-1", "local-zfs");
    var wiki = site.container(Shape.CONTAINER, "wiki", "pve-1", "local-zfs");
    var mail = site.vm(102, "mail", "pve-2", "local-zfs");
    var dns = site.container(103, "dns", "pve-2", "local-zfs");
    var build = site.vm(104, "build", "pve-2", "local-zfs");
    site.job(
        "nightly",
        nas,
        List.of(db, wiki, mail, dns),
        "all",
        "1",
        "exclude",
        "104",
        "prune-backups",
        RETENTION);
    site.snapshot(mail, "before_upgrade", 20);
    site.snapshot(build, "clean", 45);
    for (var guest : List.of(db, wiki, mail, dns)) {
      Seeding.replicate(
          site.cluster(), guest.vmid(), guest.node().equals("pve-1") ? "pve-2" : "pve-1");
    }
    site.manage(mail);
    site.manage(dns);
  }

  static void ceph(Site site) {
    for (String name : Shape.CEPH.nodes()) {
      site.node(name, "Australia/Sydney", Cpu.EPYC, 32, 128);
    }
    site.cluster().ceph().install(Duration.ofMinutes(2));
    site.cluster().ceph().addPool("vms").options().put("application", "rbd");
    site.local();
    site.storage("ceph", "rbd", 6000, "pool", "vms", "krbd", "0", "content", DISKS);
    var pbs =
        site.storage(
            "pbs",
            "pbs",
            8000,
            "server",
            "10.213.8.6",
            "datastore",
            "main",
            "username",
            "pve@pbs",
            "encryption-key",
            KEY,
            "prune-backups",
            "keep-all=1",
            "content",
            "backup");
    var db = site.vm(Shape.VM, "db", "pve-1", "ceph");
    var wiki = site.container(Shape.CONTAINER, "wiki", "pve-1", "ceph");
    var app = site.vm(102, "app", "pve-2", "ceph");
    var cache = site.vm(103, "cache", "pve-2", "ceph");
    var dns1 = site.container(104, "dns-1", "pve-1", "ceph");
    var dns2 = site.container(105, "dns-2", "pve-3", "ceph");
    var erp = site.vm(106, "erp", "pve-3", "ceph", "memory: 16384", "cores: 8");
    site.vm(107, "test", "pve-3", "ceph", "onboot: 0").stopped();
    List.of(app, cache, dns1, dns2, erp).forEach(site::manage);
    site.rule("app-with-cache", "resource-affinity", "vm:102,vm:103").put("affinity", "positive");
    site.rule("dns-apart", "resource-affinity", "ct:104,ct:105").put("affinity", "negative");
    site.rule("erp-licence", "node-affinity", "vm:106")
        .put("nodes", "pve-2:1,pve-3:2")
        .put("strict", 1);
    site.pool("production", 100, 101, 102, 103, 104, 105, 106);
    site.pool("lab", 107);
    var members = List.of(db, wiki, app, cache, dns1, dns2, erp);
    site.job("nightly", pbs, members, "pool", "production", "prune-backups", RETENTION);
    members.forEach(guest -> Backups.of(guest, pbs).forEach(backup -> backup.verified(true)));
    site.backup(app, pbs, 0).verified(false);
    site.backup(erp, pbs, 0).unfinish();
  }

  static void mixed(Site site) {
    var first = site.node("pve-1", "Asia/Kolkata", Cpu.RYZEN, 16, 64);
    var second = site.node("pve-2", "Asia/Kolkata", Cpu.CORE_I5, 6, 32);
    site.node("pve-3", "Asia/Kolkata", Cpu.CELERON, 4, 16);
    first.addBridge("vmbr1");
    second.addBridge("vmbr1");
    second
        .hardware()
        .pci()
        .add(new Hardware.Pci("0000:01:00.0", "8086:a352", "SATA AHCI Controller"));
    site.local();
    site.storage(
        "local-lvm", "lvmthin", 400, "vgname", "pve", "thinpool", "data", "content", DISKS);
    var nas =
        site.storage(
            "nas",
            "nfs",
            4000,
            "server",
            "10.213.8.102",
            "export",
            "/mnt/tank/proxmox",
            "content",
            "backup,images,iso,rootdir");
    var db = site.vm(Shape.VM, "db", "pve-1", "local-lvm");
    var wiki = site.container(Shape.CONTAINER, "wiki", "pve-1", "local-lvm");
    site.vm(
        102,
        "nas",
        "pve-2",
        "local-lvm",
        "cpu: host",
        "memory: 8192",
        "hostpci0: 0000:01:00.0",
        "ide2: local-lvm:vm-102-cloudinit,media=cdrom",
        "ipconfig0: ip=10.213.8.102/24,gw=10.213.8.1",
        "startup: order=1,up=60");
    var build = site.vm(103, "build", "pve-1", "nas", "cpu: host", "cores: 8", "memory: 16384");
    var cameras =
        site.vm(
            104, "cameras", "pve-2", "nas", "net1: virtio=" + Site.mac(104, 1) + ",bridge=vmbr1");
    var proxy = site.container(105, "proxy", "pve-3", "nas");
    site.job(
        "nightly",
        nas,
        List.of(db, wiki, build, cameras, proxy),
        "vmid",
        "100,101,103,104,105",
        "prune-backups",
        RETENTION);
    var cluster = site.cluster();
    nas.servedBy(() -> {
      var server = cluster.findGuest(102);
      return server != null && server.isRunning() && cluster.node(server.node()).isOnline();
    });
  }

  /** The guests are promised twice the node's memory, and half of the node's memory is in use. */
  static void homelab(Site site) {
    var cluster = site.cluster();
    var node = site.node("pve-1", "America/Chicago", Cpu.CORE_I5, 6, 16);
    node.hardware().usb().add(new Hardware.Usb("046d:c52b", "1-3", "Unifying Receiver"));
    node.hardware().pci().add(new Hardware.Pci("0000:01:00.0", "10de:1c82", "GeForce GTX 1050 Ti"));
    site.local();
    site.storage(
        "local-lvm", "lvmthin", 800, "vgname", "pve", "thinpool", "data", "content", DISKS);
    var tank = site.storage("tank", "dir", 4000, "path", "/mnt/tank/proxmox", "content", "backup");
    Seeding.putSnippet(cluster, "pve-1", "local:snippets/gpu.sh", "#!/bin/sh\n");
    Seeding.putSnippet(cluster, "pve-1", "local:snippets/docker.yaml", "#cloud-config\n");
    var guests =
        List.of(
            site.vm(Shape.VM, "db", "pve-1", "local-lvm"),
            site.container(Shape.CONTAINER, "wiki", "pve-1", "local-lvm"),
            site.container(
                102,
                "media",
                "pve-1",
                "local-lvm",
                "memory: 8192",
                "mp0: /mnt/tank/media,mp=/media",
                "dev0: /dev/dri/renderD128,gid=104"),
            site.container(
                103,
                "files",
                "pve-1",
                "local-lvm",
                "memory: 6144",
                "mp0: /mnt/tank/files,mp=/srv",
                "mp1: local-lvm:vm-103-disk-1,mp=/var/lib/index,backup=1,size=16G",
                "lxc.idmap: u 0 100000 1000",
                "lxc.idmap: u 1000 1000 1",
                "lxc.idmap: u 1001 101001 64535",
                "lxc.idmap: g 0 100000 65536"),
            site.container(
                104,
                "vpn",
                "pve-1",
                "local-lvm",
                "lxc.cgroup2.devices.allow: c 10:200 rwm",
                "lxc.mount.entry: /dev/net/tun dev/net/tun none bind,create=file"),
            site.vm(
                105,
                "desktop",
                "pve-1",
                "local-lvm",
                "cpu: host",
                "machine: q35",
                "hostpci0: 0000:01:00.0,pcie=1",
                "usb0: host=046d:c52b",
                "hookscript: local:snippets/gpu.sh"),
            site.vm(
                106,
                "docker",
                "pve-1",
                "local-lvm",
                "memory: 8192",
                "ide2: local-lvm:vm-106-cloudinit,media=cdrom",
                "cicustom: user=local:snippets/docker.yaml",
                "ipconfig0: ip=10.213.8.106/24,gw=10.213.8.1"));
    // A VM with a PCI device takes all its memory when it starts.
    guests.forEach(guest -> guest.memoryPercent(guest.config().has("hostpci0") ? 100 : 12));
    site.job("nightly", tank, guests, "all", "1", "prune-backups", RETENTION);
  }
}
