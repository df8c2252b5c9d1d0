import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;

/**
 * Opens four sessions to JDBC_URL, prints `ready`, and waits for its input to end. Then each session
 * in turn exceeds a query timeout while the others sleep. Each turn prints the four outcomes.
 */
public class Cancel {
  public static void main(String[] args) throws Exception {
    var env = System.getenv();
    String url = env.get("JDBC_URL") + "?" + Writer.VERIFIED;
    var sessions = new ArrayList<Connection>();
    while (sessions.size() < 4)
      sessions.add(DriverManager.getConnection(url, env.get("DB_USER"), env.get("DB_PASSWORD")));
    System.out.println("ready");
    System.in.readAllBytes();
    for (var impatient : sessions) {
      var outcomes = sessions.stream()
          .map(it -> CompletableFuture.supplyAsync(
              () -> sleep(it, it == impatient), task -> new Thread(task).start()))
          .toList();
      System.out.println(String.join(", ", outcomes.stream().map(it -> it.join()).toList()));
    }
    for (var session : sessions) session.close();
  }

  static String sleep(Connection session, boolean hasTimeout) {
    int seconds = hasTimeout ? 20 : 4;
    long end = System.nanoTime() + seconds * 1_000_000_000L;
    try (var statement = session.createStatement()) {
      if (hasTimeout) statement.setQueryTimeout(1);
      var rows = statement.executeQuery("SELECT SLEEP(" + seconds + ")");
      rows.next();
      return rows.getInt(1) == 0 ? "slept" : "interrupted";
    } catch (SQLTimeoutException error) {
      // The driver also reports a timeout if its KILL QUERY has reached another session.
      return System.nanoTime() < end ? "cancelled" : "timed out without being cancelled";
    } catch (SQLException error) {
      return Writer.describe(error);
    }
  }
}
