import io.lettuce.core.*;
import io.lettuce.core.cluster.*;
import io.lettuce.core.cluster.api.sync.*;
public class SteadyLettuce {
  public static void main(String[] args) throws Exception {
    RedisClusterClient client = RedisClusterClient.create(RedisURI.create("127.0.0.1", Integer.parseInt(args[0])));
    RedisAdvancedClusterCommands<String, String> cluster = client.connect().sync();
    for (int n = 0; ; n = (n + 1) % 100) {
      long begun = System.nanoTime();
      String error = null;
      try { cluster.set("lettuce:" + n, "" + n); } catch (Exception e) { error = e.getClass().getSimpleName(); }
      long took = (System.nanoTime() - begun) / 1000000;
      System.out.println(error == null ? "ok " + took : "error " + took + " " + error);
      Thread.sleep(20);
    }
  }
}
