package pivm.engine.rails.move;

import java.util.ArrayList;
import java.util.List;
import pivm.engine.rails.move.MigrationObstacles.MigrationObstacle;

/** Collects the obstacles and doubts of a {@link MoveCheck}. */
record MoveFindings(List<MigrationObstacle> obstacles, List<String> doubts) {

  MoveFindings() {
    this(new ArrayList<>(), new ArrayList<>());
  }

  void addAll(List<MigrationObstacle> found) {
    obstacles.addAll(found);
  }

  void obstacle(String key, String why, String remedy) {
    obstacles.add(new MigrationObstacle(key, why, remedy));
  }

  void doubt(String doubt) {
    doubts.add(doubt);
  }
}
