import java.io.IOException;
import java.util.Arrays;
import java.util.Random;
import org.apache.hadoop.hbase.TableName;
import org.apache.hadoop.hbase.client.Admin;
import org.apache.hadoop.hbase.client.ColumnFamilyDescriptorBuilder;
import org.apache.hadoop.hbase.client.Connection;
import org.apache.hadoop.hbase.client.ConnectionFactory;
import org.apache.hadoop.hbase.client.Put;
import org.apache.hadoop.hbase.client.Result;
import org.apache.hadoop.hbase.client.Scan;
import org.apache.hadoop.hbase.client.Table;
import org.apache.hadoop.hbase.client.TableDescriptorBuilder;
import org.apache.hadoop.hbase.util.Bytes;

/**
 * HBase's client in hbase_test.sh. A row's value follows from its key.
 *
 * <pre>
 * create       makes the table
 * put PREFIX   puts rows until it is killed, and prints each key once HBase has acknowledged it
 * flush        moves the rows from the region server's memory into files, and has it close its log and begin another
 * scan         prints all keys, and fails at a wrong value
 * </pre>
 */
public class Rows {
  private static final TableName TABLE = TableName.valueOf("rows");
  private static final byte[] COLUMN = Bytes.toBytes("c");

  // Most are shorter than a checksum's chunk, so that the log's packets overlap. Some fill several packets.
  private static byte[] valueOf(String key) {
    Random random = new Random(key.hashCode());
    byte[] value = new byte[1 + random.nextInt(random.nextInt(20) == 0 ? 200_000 : 500)];
    random.nextBytes(value);
    return value;
  }

  private static void put(Table table, String prefix) throws IOException {
    for (int i = 0; ; i++) {
      String key = prefix + "-" + i;
      table.put(new Put(Bytes.toBytes(key)).addColumn(COLUMN, COLUMN, valueOf(key)));
      System.out.write(Bytes.toBytes(key + "\n")); // One write, so that a kill leaves no half line.
    }
  }

  private static void scan(Table table) throws IOException {
    for (Result row : table.getScanner(new Scan())) {
      String key = Bytes.toString(row.getRow());
      if (!Arrays.equals(row.getValue(COLUMN, COLUMN), valueOf(key))) throw new IOException("wrong value in row " + key);
      System.out.println(key);
    }
  }

  public static void main(String[] arguments) throws IOException {
    try (Connection connection = ConnectionFactory.createConnection();
        Admin admin = connection.getAdmin();
        Table table = connection.getTable(TABLE)) {
      switch (arguments[0]) {
        case "create" -> admin.createTable(
            TableDescriptorBuilder.newBuilder(TABLE).setColumnFamily(ColumnFamilyDescriptorBuilder.of(COLUMN)).build());
        case "put" -> put(table, arguments[1]);
        case "flush" -> {
          admin.flush(TABLE);
          admin.rollWALWriter(admin.getRegionServers().iterator().next());
        }
        case "scan" -> scan(table);
        default -> throw new IllegalArgumentException(arguments[0]);
      }
    }
  }
}
