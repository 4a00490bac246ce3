package pivm.simulator.api.firewall;

/** What a list of rules belongs to, and the rule types and options that it can have. */
enum Level {
  CLUSTER("/cluster/firewall", "in|out|forward|group"),
  GROUP("/cluster/firewall/groups/{group}", "in|out|forward"),
  HOST("/nodes/{node}/firewall", "in|out|forward|group"),
  VM("/nodes/{node}/qemu/{vmid}/firewall", "in|out|group"),
  CT("/nodes/{node}/lxc/{vmid}/firewall", "in|out|group"),
  VNET("/cluster/sdn/vnets/{vnet}/firewall", "forward|group");

  static final String LOG = "(emerg|alert|crit|err|warning|notice|info|debug|nolog)";
  final String path;
  private final String types;

  Level(String path, String types) {
    this.path = path;
    this.types = types;
  }

  boolean allows(String type) {
    return type.matches(types);
  }

  boolean isGuest() {
    return this == VM || this == CT;
  }

  boolean isInClusterFile() {
    return this == CLUSTER || this == GROUP;
  }

  boolean hasAliasesAndSets() {
    return this == CLUSTER || isGuest();
  }

  /** True if the option, in lower case, is read from a file. That's more than the API can set. */
  boolean reads(String name, String value) {
    String forms =
        switch (this) {
          case CLUSTER, GROUP ->
              "enable \\d+|ebtables [01]|log_ratelimit \\S+"
                  + "|policy_(in|out|forward) (accept|drop|reject)";
          case HOST ->
              "(enable|ndp|nftables|nosmurfs|tcpflags|protection_synflood) [01]"
                  + "|(log_nf_conntrack|nf_conntrack_allow_invalid) [01]|nf_conntrack_helpers \\S+"
                  + "|nf_conntrack_(max|tcp_timeout_(established|syn_recv)) \\d+"
                  + "|protection_(limit|synflood_(rate|burst)) \\d+"
                  + "|(log_level_(in|out|forward)|(smurf|tcp_flags)_log_level) "
                  + LOG
                  + "?";
          case VM, CT ->
              "(dhcp|enable|ipfilter|ips|macfilter|ndp|radv) [01]|ips_queues \\d+(:\\d+)?"
                  + "|layer2_protocols \\S+|policy_(in|out) (accept|drop|reject)|log_level_(in|out) "
                  + LOG
                  + "?";
          case VNET -> "enable \\d+|policy_forward (accept|drop)|log_level_forward " + LOG;
        };
    return (name + " " + value).matches(forms);
  }
}
