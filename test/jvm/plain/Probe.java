import org.brokerbench.KafkaCluster;

/** Uses a cluster once and prints its process. With "stay" it then waits to be killed, and with "crash" it kills the cluster. */
public class Probe {
  public static void main(String[] args) throws Exception {
    try (var kafka = KafkaCluster.builder().topics("orders").start()) {
      kafka.produce("orders", "7", "order");
      kafka.waitForRecords("orders", 1);
      ProcessHandle cluster = ProcessHandle.current().children().findFirst().orElseThrow();
      String mode = args.length == 0 ? "" : args[0];
      // A child that outlives this JVM must not keep the cluster alive.
      Process child = mode.equals("stay") ? new ProcessBuilder("cat").inheritIO().start() : null;
      System.out.println(cluster.pid() + " " + cluster.info().command().orElseThrow());
      if (child != null) child.waitFor();
      if (mode.equals("crash")) {
        cluster.destroyForcibly();
        cluster.onExit().get();
        kafka.reset();
      }
    }
  }
}
