package pivm.cli.laws;

/** The ways by which a request reaches a cluster. */
enum Route {
  TERMINAL,
  SCRIPT,
  TIMER,
  COMMIT,
  PAGE,
  ASSISTANT
}
