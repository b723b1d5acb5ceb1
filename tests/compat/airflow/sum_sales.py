"""sum_sales.py SALES TOTALS: the Spark program of daily_sales.py."""
import sys

from pyspark.sql import SparkSession

sales, totals = sys.argv[1:]
spark = SparkSession.builder.getOrCreate()
spark.read.csv(sales, schema="city string, amount long").groupBy("city").sum("amount").write.csv(totals)
spark.stop()
