import java.sql.SQLException;

/** Writes through the manual's recipe, and speaks the protocol of docs/reference/drivers.md. */
public class Main {
  public static void main(String[] arguments) throws InterruptedException {
    System.out.println("{\"type\":\"hello\",\"protocol\":1}");
    for (long next = 1; ; next++) {
      long id = next;
      new Thread(() -> write(id)).start();
      Thread.sleep(200);
    }
  }

  static void write(long id) {
    emit("begin", id);
    var sql = System.getenv("CHAOS_SQL").replace("$1", "?");
    try (var connection = Db.POOL.getConnection(); var statement = connection.prepareStatement(sql)) {
      statement.setLong(1, id);
      statement.execute();
    } catch (SQLException error) {
      emit("error", id);
      return;
    }
    emit("ok", id);
  }

  static void emit(String type, long id) {
    System.out.println("{\"type\":\"" + type + "\",\"id\":" + id + "}");
  }
}
