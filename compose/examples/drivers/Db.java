// Db.java; needs org.postgresql:postgresql and com.zaxxer:HikariCP.
import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;

public class Db {
  /** Usage: try (var connection = Db.POOL.getConnection()) { … } */
  public static final HikariDataSource POOL = open();

  private static HikariDataSource open() {
    var config = new HikariConfig();
    config.setJdbcUrl(System.getenv("JDBC_URL"));
    config.addDataSourceProperty("connectTimeout", "2");
    config.addDataSourceProperty("socketTimeout", "5");
    config.addDataSourceProperty("targetServerType", "primary");
    config.setConnectionTimeout(2000);
    config.setValidationTimeout(1000);
    // Lets the application start during a failover.
    config.setInitializationFailTimeout(-1);
    return new HikariDataSource(config);
  }
}
