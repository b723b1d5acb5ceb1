"""The DAG of airflow_test.sh: waits for a file, then has Spark sum it."""
import pathlib

from airflow.providers.apache.hdfs.sensors.web_hdfs import WebHdfsSensor
from airflow.providers.apache.spark.operators.spark_submit import SparkSubmitOperator
from airflow.sdk import DAG

with DAG("daily_sales"):
    wait = WebHdfsSensor(task_id="wait", filepath="/sales/today.csv", poke_interval=1, timeout=600)
    total = SparkSubmitOperator(task_id="total", application=str(pathlib.Path(__file__).with_name("sum_sales.py")),
                                application_args=["/sales/today.csv", "/sales/totals"])
    wait.set_downstream(total)
