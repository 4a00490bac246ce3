# shellcheck shell=bash disable=SC2154
# Becomes java. Sourced by the launchers, which have set
#   java     the program
#   dist     the folder with lib/pivm.jar and the start-up cache
#   home     the folder with variables.json and the manifests that are meant where no other is
#   shipped  the folder with the tree as it is shipped
#   cached   empty when another Java than this one has made the start-up cache
# This is paid at every start, so it hardly forks. It runs under bash 3.2 and without GNU tools.

# Java reads and writes file names in the locale's character set; in plain C only ASCII would do.
# It also falls back to that if a locale isn't installed, as is common over ssh.
[[ ! -d /usr/lib/locale/C.utf8 && ! -d /usr/lib/locale/C.UTF-8 ]] || export LC_ALL=C.UTF-8
case ${LC_ALL:-${LC_CTYPE:-${LANG:-}}} in
  *[Uu][Tt][Ff]8 | *[Uu][Tt][Ff]-8) ;;
  *) [[ $OSTYPE == darwin* ]] && export LC_ALL=en_US.UTF-8 || export LC_ALL=C.UTF-8 ;;
esac

# What Java can't tell cheaply: which of its streams are terminals, and how wide.
terminals=
for stream in 0 1 2; do
  [[ -t $stream ]] && terminals=$terminals$stream
done
columns=
if [[ $terminals == *[12]* ]]; then
  shopt -s checkwinsize
  (:)
  columns=${COLUMNS:-}
  # An old bash only sets COLUMNS in interactive shells.
  if [[ -z $columns ]] && ((BASH_VERSINFO[0] < 5)); then
    columns=$(stty size 2>/dev/null </dev/tty)
    columns=${columns#* }
    columns=${columns#0}
  fi
fi

# Whether the manifests that are meant declare images. Those are hashed as they come, and only the
# second compiler knows the processor's instructions for that: ten times as fast.
declares_images() {
  local folder=$PWD text=
  while [[ -n $folder && ! -d $folder/compute/guest ]]; do
    folder=${folder%/*}
  done
  folder=${folder:-$home}/storage/host/proxmox_iso_sync.json
  [[ -r $folder ]] || return 1
  IFS= read -r -d '' text <"$folder"
  [[ $text == *'"os"'* ]]
}

# Only these commands answer AI assistants; each start would look at their jars. A cache holds for
# what it was made with, so that the one that clients wait for has its own. All that a cache holds is
# loaded at once: what needs little of PIVM, and completion as people type, has a small one.
classes=$dist/lib/pivm.jar
cache=pivm
case ${1-} in
  mcp) classes+=":$dist/lib/assistant/*" cache=mcp ;;
  serve | demo) classes+=":$dist/lib/assistant/*" ;;
  version | help | completion | -*) [[ ! -s $dist/quick.aot ]] || cache=quick ;;
esac
# The cache is of no use to a heap beyond 32 GiB, which is Java's own choice on a large node.
# It is mapped where it was made for instead of being moved, and what the build ran often is not
# compiled before it is needed here: without these two a start works a tenth of a second more.
# Short commands start fastest with the first compiler alone, and with a small space for what is new
# they stay in the processor's caches; what runs for long wants both compilers.
# Reading journals takes a third less with Java's older way to call methods by their names.
flags=(-Xlog:disable -Xlog:all=error:stderr '-Xlog:aot*=off:stderr' -XX:+UseSerialGC -XX:-UsePerfData -Xmx2g
  -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0 -XX:-AOTReplayTraining
  "-Dpivm.home=$home" "-Dpivm.shipped=$shipped" "-Dpivm.terminals=$terminals"
  "-Dpivm.columns=$columns")
# Java refuses to start with a second collector, which build servers often choose for all programs.
for name in JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS; do
  for collector in G1 Parallel Z Shenandoah; do
    [[ -z ${!name-} ]] || export "$name=${!name//-XX:+Use${collector}GC/}"
  done
done
# Java would complain at each start about a cache that could not be made, or that it can't use.
[[ -z $cached || ! -s $dist/$cache.aot ]] || flags+=("-XX:AOTCache=$dist/$cache.aot")
# Compiling is a third of a plan's CPU time, and less with little inlining. Huge pages save page faults,
# where Linux offers them. A busy compiler is no reason to interpret for longer. What survives one
# collection is mostly needed until the end, so it is copied only once.
quick=(-XX:TieredStopAtLevel=1 -Xmn16m -Djdk.reflect.useNativeAccessorOnly=true
  -XX:C1MaxInlineSize=8 -XX:Tier3BackEdgeThreshold=5000 -XX:Tier3LoadFeedback=1000 -XX:-LogEvents
  -XX:+AlwaysTenure -XX:SurvivorRatio=100)
[[ $cache != pivm || ! -d /sys/kernel/mm/transparent_hugepage ]] || quick+=(-XX:+UseTransparentHugePages)
# With two or three processors, Java would use one compiler thread, whose queue grows so long that
# choosing from it takes 45 ms of a large plan.
cpu=/sys/devices/system/cpu/cpu
[[ $cache != pivm || ! -d ${cpu}1 || -d ${cpu}3 ]] || quick+=(-XX:CICompilerCount=2)
# With this much space, a timer compares 1,000 guests without collecting garbage.
[[ ${PIVM_ACTOR-} != timer* ]] || quick+=(-Xmn80m)
case "$* " in
  # These run for months. Garbage would fill whatever heap they start with, a 64th of the machine's
  # memory by default, and the C library would keep what the second compiler has freed.
  serve\ * | gitops\ run\ * | demo\ *--serve\ *)
    flags+=(-Xms48m -Xmn24m -XX:-ShrinkHeapInSteps -XX:TrimNativeHeapInterval=30000)
    # By default, the heap stays at over three times what is in use.
    flags+=(-XX:MinHeapFreeRatio=30 -XX:MaxHeapFreeRatio=30)
    # A method that would take more memory to optimize keeps the first compiler's code.
    flags+=(-XX:CompileCommand=quiet '-XX:CompileCommand=MemLimit,*.*,16m')
    export MALLOC_ARENA_MAX=${MALLOC_ARENA_MAX-2}
    ;;
  sim\ * | images\ * | apply\ *images\ *) ;;
  apply\ * | resume\ *) declares_images || flags+=("${quick[@]}") ;;
  *) flags+=("${quick[@]}") ;;
esac
exec "$java" "${flags[@]}" -cp "$classes" pivm.cli.Main "$@"
