import redis.clients.jedis.*;
public class Steady {
  public static void main(String[] args) throws Exception {
    JedisCluster cluster = new JedisCluster(new HostAndPort("127.0.0.1", Integer.parseInt(args[0])));
    for (int n = 0; ; n = (n + 1) % 100) {
      long begun = System.nanoTime();
      String error = null;
      try { cluster.set("java:" + n, "" + n); } catch (Exception e) { error = e.getClass().getSimpleName(); }
      long took = (System.nanoTime() - begun) / 1000000;
      System.out.println(error == null ? "ok " + took : "error " + took + " " + error);
      Thread.sleep(20);
    }
  }
}
