import java.util.List;
import java.util.Map;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SaveMode;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.functions;

/** Sums what the customers of all shards have bought, and writes the totals to the products. The argument is a URI. */
public final class Sales {
  private static final String CONNECTOR = "org.neo4j.spark.DataSource";

  public static void main(String[] args) {
    try (var spark = SparkSession.builder().master("local[2]").config("spark.ui.enabled", false)
        .config("spark.driver.bindAddress", "127.0.0.1").config("spark.driver.host", "127.0.0.1")
        .config("spark.sql.shuffle.partitions", 2).getOrCreate()) {
      spark.sparkContext().setLogLevel("WARN");
      var pinned = Map.of("url", args[0] + "?policy=analytics", "authentication.type", "none", "partitions", "4");

      // A constituent is a database to the connector, so each can be read by labels or relationships.
      var bought = List.of("shop.eu", "shop.us", "shop.ap").stream()
          .map(shard -> spark.read().format(CONNECTOR).options(pinned).option("database", shard)
              .option("relationship", "BOUGHT").option("relationship.source.labels", "Customer")
              .option("relationship.target.labels", "Product").load())
          .reduce(Dataset::unionByName).orElseThrow()
          .selectExpr("`source.id` AS customer", "`target.sku` AS sku", "`rel.quantity` AS quantity");

      Dataset<Row> customers = spark.read().format(CONNECTOR).options(pinned).option("database", "shop")
          .option("query", """
              UNWIND graph.names() AS shard
              CALL (shard) { USE graph.byName(shard) MATCH (c:Customer) RETURN c.id AS customer }
              RETURN customer, shard ORDER BY customer""").load();

      var totals = bought.join(customers, "customer").groupBy("sku")
          .agg(functions.sum("quantity").as("sold"), functions.countDistinct("shard").as("shards"));
      totals.write().format(CONNECTOR).mode(SaveMode.Overwrite)
          .option("url", args[0]).option("authentication.type", "none").option("database", "shop")
          .option("query", """
              CALL (event) {
                USE shop.products MERGE (p:Product {sku: event.sku}) SET p.sold = event.sold, p.shards = event.shards
              }""").save();
    }
  }
}
