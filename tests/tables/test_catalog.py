"""Databases, tables and views, as a program sees them."""

import tempfile
import unittest
from pathlib import Path

from pyspark.sql import SparkSession


class CatalogTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.folder = Path(folder.name)
        builder = SparkSession.builder.master("local[1]")
        cls.spark = builder.config("spark.sql.warehouse.dir", f"file://{folder.name}/w").getOrCreate()
        cls.addClassCleanup(cls.spark.stop)

    def rows(self, script):
        results = [self.spark.sql(text) for text in script.split(";")]
        return sorted(map(tuple, results[-1].collect()))

    def test_partitions(self):
        self.rows("CREATE TABLE p (k INT, v STRING) PARTITIONED BY (k); INSERT INTO p VALUES ('a', 1), ('b', 2)")
        self.rows("INSERT OVERWRITE p PARTITION (k = 2) VALUES ('c')")
        self.assertEqual(self.rows("TABLE p"), [("a", 1), ("c", 2)])
        self.assertEqual(self.rows("SHOW PARTITIONS p"), [("k=1",), ("k=2",)])
        self.assertEqual(
            self.rows("ALTER TABLE p ADD COLUMNS (n INT); TABLE p"),
            [("a", None, 1), ("c", None, 2)],
        )
        self.assertEqual(self.rows("TRUNCATE TABLE p; TABLE p"), [])

    def test_databases(self):
        self.rows("CREATE DATABASE d; CREATE TABLE d.t AS SELECT 1 a; ALTER TABLE d.t RENAME TO d.u")
        self.assertEqual(
            self.rows("CREATE VIEW d.v (b) AS SELECT a + 1 FROM d.u; SELECT b FROM d.v"),
            [(2,)],
        )
        tables = [(t.name, t.tableType) for t in self.spark.catalog.listTables("d") if not t.isTemporary]
        self.assertEqual(tables, [("u", "MANAGED"), ("v", "VIEW")])
        for text, condition in (
            ("DROP DATABASE d", "SCHEMA_NOT_EMPTY"),
            ("CREATE TABLE d.u (a INT)", "TABLE_OR_VIEW_ALREADY_EXISTS"),
            ("DROP TABLE d.u nonsense", "PARSE_SYNTAX_ERROR"),
            ("TABLE d.t", "TABLE_OR_VIEW_NOT_FOUND"),
        ):
            self.assertRaisesRegex(Exception, condition, self.rows, text)
        self.rows("DROP DATABASE d CASCADE")
        self.assertFalse((self.folder / "w/d.db").exists())

    def test_a_view_follows_the_view_below_it(self):
        self.rows("CREATE TEMP VIEW a AS SELECT 1 x; CREATE TEMP VIEW b AS SELECT x FROM a")
        self.assertEqual(self.rows("CREATE OR REPLACE TEMP VIEW a AS SELECT 2 x; TABLE b"), [(2,)])

    def test_load_data(self):
        (self.folder / "in.txt").write_text("1,a\n")
        self.rows("CREATE TABLE h (n INT, s STRING) ROW FORMAT DELIMITED FIELDS TERMINATED BY ','")
        load = f"LOAD DATA LOCAL INPATH '{self.folder}/in.txt' INTO TABLE h"
        self.assertEqual(self.rows(f"{load}; {load}; TABLE h"), [(1, "a")] * 2)


if __name__ == "__main__":
    unittest.main()
