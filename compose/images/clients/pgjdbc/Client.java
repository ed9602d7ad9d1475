import com.google.gson.Gson;
import com.google.gson.JsonParser;
import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.StringJoiner;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.postgresql.Driver;
import org.postgresql.PGProperty;
import org.postgresql.util.DriverInfo;

/** An application with pgjdbc and HikariCP. It speaks the protocol of docs/guides/application.md. */
public class Client {
  static final Map<String, String> ENV = System.getenv();
  static final String SQL = ENV.get("CHAOS_SQL").replace("$1", "?");
  static final Gson GSON = new Gson();

  public static class ReportingDriver extends Driver {
    static final AtomicLong ATTEMPTS = new AtomicLong();

    @Override
    public Connection connect(String url, Properties properties) throws SQLException {
      long id = ATTEMPTS.incrementAndGet();
      var state = "error";
      emit(Map.of("type", "connect", "id", id, "state", "begin"));
      try {
        var connection = super.connect(url, properties);
        state = "ok";
        return connection;
      } finally {
        emit(Map.of("type", "connect", "id", id, "state", state));
      }
    }
  }

  public static void main(String[] arguments) throws InterruptedException {
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
      error.printStackTrace();
      // Reports quote the last line.
      System.err.println(error);
      System.exit(1);
    });
    emit(Map.of("type", "hello", "protocol", 1, "driver", "pgjdbc " + DriverInfo.DRIVER_VERSION + ", HikariCP"));
    var pool = new HikariDataSource(config());
    var workers = new Semaphore(Integer.parseInt(ENV.get("CHAOS_WORKERS")));
    var threads = Executors.newCachedThreadPool();
    for (long next = 1; ; next++) {
      long id = next;
      workers.acquire();
      threads.execute(() -> {
        write(pool, id);
        workers.release();
      });
      Thread.sleep(Long.parseLong(ENV.get("CHAOS_INTERVAL_MS")));
    }
  }

  /** Settings that pgjdbc does not know go to HikariCP, which refuses unknown ones. */
  static HikariConfig config() {
    var properties = new Properties();
    properties.put("dataSource.sslmode", ENV.get("PGSSLMODE"));
    if (ENV.get("PGTARGETSESSIONATTRS").equals("read-write")) properties.put("dataSource.targetServerType", "primary");
    JsonParser.parseString(ENV.get("CHAOS_SETTINGS")).getAsJsonObject().asMap().forEach((name, value) ->
        properties.put(PGProperty.forName(name) == null ? name : "dataSource." + name, value.getAsString()));
    var hosts = ENV.get("PGHOST").split(",");
    var ports = ENV.get("PGPORT").split(",");
    var url = new StringJoiner(",", "jdbc:postgresql://", "/");
    for (int index = 0; index < hosts.length; index++) url.add(hosts[index] + ":" + ports[index]);
    var config = new HikariConfig(properties);
    config.setJdbcUrl(url + URLEncoder.encode(ENV.get("PGDATABASE"), StandardCharsets.UTF_8));
    config.setDriverClassName(ReportingDriver.class.getName());
    config.setUsername(ENV.get("PGUSER"));
    config.setPassword(ENV.get("PGPASSWORD"));
    return config;
  }

  static void write(HikariDataSource pool, long id) {
    boolean sent = false;
    emit(Map.of("type", "begin", "id", id));
    try (var connection = pool.getConnection(); var statement = connection.prepareStatement(SQL)) {
      statement.setLong(1, id);
      sent = pool.isAutoCommit();
      statement.execute();
      sent = true;
      if (!pool.isAutoCommit()) connection.commit();
    } catch (SQLException error) {
      var code = Objects.requireNonNullElse(error.getSQLState(), error.getClass().getSimpleName());
      emit(Map.of("type", "error", "id", id, "code", code, "message", String.valueOf(error.getMessage()), "sent", sent));
      return;
    }
    emit(Map.of("type", "ok", "id", id));
  }

  static void emit(Map<String, Object> line) {
    System.out.println(GSON.toJson(line));
  }
}
