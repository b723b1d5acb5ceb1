"""Workloads that check their own results. Each gets a user, an empty folder of that user, and a random generator."""

import collections
import contextlib
import itertools
import math
import os
import random
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor, wait
from pathlib import Path

from commands import HANG_SECONDS, HOSTS, PROGRAMS, SECURITY, Failed, output_of, patiently

BUILD = Path(os.environ["TUSK_BIN"]).parent
WEBHDFS_SCHEME = "swebhdfs" if SECURITY == "encrypted" else "webhdfs"
WEBHDFS = f"{WEBHDFS_SCHEME}://{os.environ['NAMENODE_HTTP']}"


@contextlib.contextmanager
def all_or_nothing(user, folder, check):
    """Checks FOLDER/out, which the body of the `with` writes. After an error it may be missing, but never wrong."""
    try:
        yield
    except Failed:
        if f"{folder}/out\n".encode() in patiently(user.dfs, "-ls", "-C", folder):
            check()
        raise
    check()


def put_and_read(user, folder, draw):
    data = draw.randbytes(draw.randrange(5 << 20))
    written, read = (f"{draw.choice(['', WEBHDFS])}{folder}/out" for _ in range(2))

    def check():
        assert patiently(user.dfs, "-cat", read) == data, "the file has other bytes"

    with all_or_nothing(user, folder, check):
        user.dfs("-put", "-", written, data=data)


def erasure_coded_file(user, folder, draw):
    """RS-6-3 needs all three workers for the put. After that, the file can be read without one of them."""
    data = draw.randbytes(draw.randrange(1, 14 << 20))
    user.run("hdfs", "ec", "-setPolicy", "-path", folder)
    user.dfs("-D", "dfs.blocksize=1m", "-put", "-", f"{folder}/out", data=data)
    assert patiently(user.dfs, "-cat", f"{folder}/out") == data, "the file has other bytes"
    time.sleep(draw.uniform(0, 5))
    assert patiently(user.dfs, "-cat", f"{WEBHDFS}{folder}/out") == data, "the file has changed"


def convert_in_place(user, folder, draw):
    """Whether or not the conversion succeeds, the file keeps its bytes."""
    data = draw.randbytes(draw.randrange(2 << 20, 14 << 20))
    user.dfs("-put", "-", f"{folder}/file", data=data)
    with contextlib.suppress(Failed):  # A snapshot may hold the file.
        user.run("hdfs", "ec", "-convert", "-path", folder)
    assert patiently(user.dfs, "-cat", f"{folder}/file") == data, "the file has other bytes"


def many_small_files(user, folder, draw):
    """Runs the commands that work on several files at a time. A move that fails must leave each file in one place."""
    contents = [draw.randbytes(draw.randrange(20_000)) for _ in range(60)]
    with tempfile.TemporaryDirectory() as local:
        os.chmod(local, 0o755)
        for number, data in enumerate(contents):
            Path(local, f"{number:02}").write_bytes(data)
        user.dfs("-put", local, f"{folder}/in")
    user.dfs("-chmod", "-R", "700", f"{folder}/in")
    user.dfs("-mkdir", f"{folder}/moved")
    with contextlib.suppress(Failed):
        user.dfs("-mv", f"{folder}/in/*", f"{folder}/moved")
    paths = patiently(user.dfs, "-ls", "-C", f"{folder}/in", f"{folder}/moved").decode().split()
    assert sorted(path[-2:] for path in paths) == [f"{number:02}" for number in range(60)], f"there are {paths}"
    expected = b"".join(contents[int(path[-2:])] for path in paths)
    assert patiently(user.dfs, "-cat", f"{folder}/*/*") == expected, "the files have other bytes, or another order"


def read_while_replaced(user, folder, draw):
    old, new = (draw.randbytes(14 << 20) for _ in range(2))
    user.dfs("-put", "-", f"{folder}/file", data=old)
    reader = user.start("hdfs", "dfs", "-cat", f"{draw.choice(['', WEBHDFS])}{folder}/file")
    first = reader.stdout.read(1)
    with contextlib.suppress(Failed):  # The replacement itself justifies an error.
        user.dfs("-put", "-f", "-", f"{folder}/file", data=new)
        time.sleep(draw.random())
    with contextlib.suppress(Failed):
        assert first + output_of(reader) == old, "a reader has mixed two files"


def query_while_replaced(user, folder, draw):
    versions = itertools.count()

    def replace():
        user.dfs("-put", "-f", "-", f"{folder}/file", data=b"%099d\n" % next(versions) * 100_000)

    replace()
    with ThreadPoolExecutor() as pool:
        found = pool.submit(user.submit, "count_versions", f"{folder}/file")
        pauses = random.Random(draw.random())  # Their number depends on timing, which must not change later draws.
        while wait([found], pauses.uniform(0.2, 3)).not_done:
            with contextlib.suppress(Failed):
                replace()
    assert set(found.result()) <= {"1"}, f"the versions that each job saw: {found.result()}"
    if not found.result():  # Every job was refused. That is right only while the file is being replaced.
        patiently(replace)
        assert user.submit("count_versions", f"{folder}/file") == ["1"] * 6, "a job refused a file that did not change"


def count_words(user, folder, draw):
    words = [f"w{draw.randrange(5000)}" for _ in range(400_000)]
    user.dfs("-put", "-", f"{folder}/in", data="\n".join(words).encode())
    splits = draw.choice([[], ["-D", "mapreduce.input.fileinputformat.split.maxsize=30000"]])  # Tiny ones are batched.
    native = ["tusk", "job", "run", "--mode", draw.choice(["disk", "memory"]), *splits, "wordcount", f"{folder}/in"]
    streaming = ["mapred", "streaming", *splits, "-mapper", "cat", "-reducer", "uniq -c"]
    streaming += ["-input", f"{folder}/in", "-output"]

    def check():
        lines = patiently(user.dfs, "-cat", f"{folder}/out/part-*").decode().splitlines()
        expected = [[str(count), word] for word, count in collections.Counter(words).items()]
        assert sorted(sorted(line.split()) for line in lines) == sorted(expected), "the counts are wrong"

    with all_or_nothing(user, folder, check):
        user.run(*draw.choice([native, streaming]), f"{folder}/out")


def count_words_in_java(user, folder, draw):
    """Hadoop's committer may leave a part of the output after an error, but not with _SUCCESS."""
    words = [f"w{draw.randrange(5000)}" for _ in range(100_000)]
    user.dfs("-put", "-", f"{folder}/in", data="\n".join(words).encode())
    (examples,) = Path(os.environ["HADOOP_HOME"]).glob("share/hadoop/mapreduce/hadoop-mapreduce-examples-*.jar")
    settings = [f"tusk.job.mode={draw.choice(['disk', 'memory'])}", "mapreduce.job.reduces=2"]
    settings += [f"tusk.java.native-sort.min-input={draw.choice([-1, 0])}"]
    settings += ["mapreduce.map.memory.mb=400", "mapreduce.reduce.memory.mb=400", "mapreduce.task.io.sort.mb=8"]
    settings += ["mapreduce.input.fileinputformat.split.maxsize=100000"]
    options = [f"-D{setting}" for setting in settings]
    user.run("hadoop", "jar", examples, "wordcount", *options, f"{folder}/in", f"{folder}/out")
    lines = patiently(user.dfs, "-cat", f"{folder}/out/part-*").decode().splitlines()
    expected = [f"{word}\t{count}" for word, count in collections.Counter(words).items()]
    assert sorted(lines) == sorted(expected), "the counts are wrong"


def deal_out_keys(user, folder, draw):
    found = user.submit("deal_out_keys", draw.choice(["reduce", "group"]), draw.randint(2000, 5000))
    assert found == ["30000", "30000"], f"keys, and distinct ones: {found}"


def order_and_chance(user, folder, draw):
    found = user.submit(draw.choice(["shuffle_by_chance", "number_and_split"]))
    assert found == ["30000", "30000"], f"records, and distinct ones: {found}"


def cached_arrays(user, folder, draw):
    found = user.submit("change_cached_arrays")
    assert found == ["30000", "30000"], f"the sums of two passes: {found}"


def large_results(user, folder, draw):
    assert user.submit("collect_megabytes") == ["True"], "the collected records have other bytes"


def session_behind_a_nat(user, folder, draw):
    """Runs a session whose announced address the runners of other hosts cannot reach, so it must connect to them."""
    address = "10.99.0.1" if HOSTS else "127.0.0.1"
    found = user.run("tusk", "submit", "--conf", f"spark.driver.host={address}", PROGRAMS, "collect_megabytes")
    assert found.split() == [b"True"], "the collected records have other bytes"


def native_rdd(user, folder, draw):
    program = [
        BUILD / "tests/ordered_rdd",
        *draw.choice([[], [f"{folder}/numbers", "130"], [f"{folder}/numbers", "1"]]),
    ]
    # The largest file must be one block. The NameNode asks for that much room for each block on its way to a worker.
    options = ["--mode", draw.choice(["disk", "memory"]), "-D", "dfs.blocksize=32m"]
    found = user.run("tusk", "job", "run", *options, *program)
    assert found.split()[-2:] == [b"200000", b"200000"], f"records, and distinct ones: {found}"


def log_through_libhdfs(user, folder, draw):
    """Writes a log through libhdfs, and checks that all synced bytes are stored, even after an error."""
    data = draw.randbytes(3 << 20)
    command = ["python3", PROGRAMS.with_name("synced_writer.py"), BUILD / "lib/native/libhdfs.so", f"{folder}/log"]
    writer = user.start(*command)
    output, errors = writer.communicate(data, HANG_SECONDS)
    if synced := max(map(int, output.split()), default=0):
        stored = patiently(user.dfs, "-cat", f"{folder}/log")
        assert len(stored) >= synced and data.startswith(stored), f"{len(stored)} of {synced} synced bytes"
    if writer.returncode:
        raise Failed(writer.args, errors.decode())
    kept = draw.randrange(len(data))
    user.dfs("-truncate", "-w", kept, f"{folder}/log")
    user.dfs("-appendToFile", "-", f"{folder}/log", data=b"end")
    assert patiently(user.dfs, "-cat", f"{folder}/log") == data[:kept] + b"end", "a truncate has left other bytes"


def overwrite_a_table(user, folder, draw):
    found = user.submit("overwrite_a_table", folder)
    assert found == ["100000", "100000"], f"rows, and distinct ones: {found}"


def query_a_cached_table(user, folder, draw):
    found = user.submit("query_a_cached_table", folder)
    assert found == ["100000", "100000", "5"] * 3, f"rows, distinct ones, and first ones: {found}"


def query_large_tables(user, folder, draw):
    query = draw.choice(["join", "early_join", "sort", "window", "frames", "functions", "duplicates", "cache"])
    found = user.submit("query_large_tables", folder, query)
    assert found == ["0", "200000"], f"wrong rows of the {query}, and all: {found}"


def follow_changing_sources(user, folder, draw):
    found = user.submit("follow_changing_sources", folder)
    assert found == ["1000", "1", "2000", "2", "3000", "3"], f"rows of the view and of the RDD: {found}"


def archive_a_log(user, folder, draw):
    lines = [f"{name} {number}".encode("latin-1") for name in ("Müller", "Möller") for number in range(20_000)]
    user.dfs("-mkdir", f"{folder}/log")
    user.dfs("-put", "-", f"{folder}/log/first", data=b"\n".join(lines))
    user.submit("archive_a_log", folder)
    for name, expected in ("log", lines[::2]), ("archive", lines[1::2]):
        found = patiently(user.dfs, "-cat", f"{folder}/{name}/part-*").splitlines()
        assert sorted(found) == sorted(expected), f"the {name} has {len(found)} lines, or other bytes"


def fit_a_model(user, folder, draw):
    algorithm = draw.choice(["logistic", "forest", "boosting", "kmeans", "als"])
    expected, found = map(float, user.submit("fit_twice", folder, algorithm))
    assert math.isclose(found, expected, rel_tol=1e-6), f"{algorithm} predicts {found} instead of {expected}"


def stream_files(user, folder, draw):
    """The files overlap, and windows span them. The second run goes on from wherever the first has ended."""
    user.dfs("-mkdir", f"{folder}/in")

    def add_file(start):
        lines = (b"%d,%05000d\n" % (second, 0) for second in range(start, start + 1800))
        user.dfs("-put", "-", f"{folder}/in/{start}", data=b"".join(lines))

    add_file(1000)
    add_file(2500)
    try:
        user.submit("stream_counts", folder)
    finally:
        add_file(4000)
        counts = list(map(int, user.submit("stream_counts", folder)))
        assert counts == [1000] * 4, f"the windows have {counts} rows"


def merge_into_delta(user, folder, draw):
    """Two programs each add 1 to their own column three times, and optimize. They change the same rows, so they conflict."""
    user.submit("create_delta_table", folder)
    with ThreadPoolExecutor() as pool:
        programs = [pool.submit(user.submit, "merge_into_delta", folder, column) for column in "ab"]
    for program in programs:
        assert program.result() == ["3", "3", "50000"], f"least and greatest sum, and rows: {program.result()}"


def hive_partitions(user, folder, draw):
    numbers = [draw.randrange(1000) for _ in range(10_000)]
    user.dfs("-put", "-", f"{folder}/in", data="\n".join(map(str, numbers)).encode())
    script = f"""CREATE TABLE raw (n int); LOAD DATA INPATH '{folder}/in' INTO TABLE raw;
        CREATE TABLE t (n int) PARTITIONED BY (p int); INSERT INTO t SELECT n, n % 3 FROM raw; SELECT sum(n) FROM t"""
    found = user.run("tusk", "hive", "-S", "--hiveconf", f"hive.metastore.warehouse.dir={folder}/w", "-e", script)
    assert int(found) == sum(numbers), f"the sum is {found}"


ALL = [put_and_read, read_while_replaced, query_while_replaced, count_words, deal_out_keys, overwrite_a_table]
ALL += [order_and_chance, cached_arrays, native_rdd, log_through_libhdfs, hive_partitions, query_a_cached_table]
ALL += [fit_a_model, stream_files, large_results, follow_changing_sources, query_large_tables, session_behind_a_nat]
ALL += [archive_a_log, many_small_files, erasure_coded_file, convert_in_place, merge_into_delta]
ALL += [count_words_in_java] if "SOAK_HAS_JAVA" in os.environ else []
