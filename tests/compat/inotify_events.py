#!/usr/bin/env python3
"""Has Hadoop's Java client change a namespace, and prints what its inotify stream tells of that.

  inotify_events.py CONF_DIR JARS [--overflow]

With --overflow it then makes more events than a NameNode with a buffer of 64 KB keeps.
"""
import pathlib
import re
import subprocess
import sys

from py4j.java_gateway import GatewayParameters, JavaGateway, launch_gateway
from py4j.protocol import Py4JJavaError


def change(jvm, fs):
    hadoop = jvm.org.apache.hadoop
    path, permission = hadoop.fs.Path, hadoop.fs.permission
    one, two = path("/told/in/one"), path("/told/in/two")
    fs.mkdirs(path("/told"))
    for file, overwrite in ((one, True), (two, False)):
        out = fs.create(file, overwrite, 4096, 1, 1 << 20)
        out.writeBytes("twelve bytes")
        out.close()
    fs.append(one).close()
    fs.append(one, jvm.java.util.EnumSet.of(hadoop.fs.CreateFlag.APPEND, hadoop.fs.CreateFlag.NEW_BLOCK), 4096, None).close()
    fs.concat(one, jvm.org.apache.hadoop.util.StringUtils.stringToPath(hadoop.util.StringUtils.getStrings(str(two))))
    fs.truncate(one, 12)
    fs.setReplication(one, 2)
    fs.setTimes(one, 5000, -1)
    fs.setOwner(one, "bob", None)
    fs.setPermission(one, permission.FsPermission("640"))
    fs.modifyAclEntries(one, permission.AclEntry.parseAclSpec("user:eve:rw-", True))
    fs.removeAcl(one)
    fs.setXAttr(one, "user.k", b"v")
    fs.removeXAttr(one, "user.k")
    fs.setStoragePolicy(one, "HOT")
    fs.rename(one, path("/told"))
    fs.delete(path("/told"), True)


def main(conf, jars, overflow=None):
    port = launch_gateway(classpath=f"{conf}:{pathlib.Path(__file__).resolve().parent / 'log4j'}:{jars}/*",
                          javaopts=["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"], die_on_exit=True,
                          redirect_stdout=subprocess.DEVNULL, redirect_stderr=subprocess.DEVNULL)
    jvm = JavaGateway(gateway_parameters=GatewayParameters(port=port)).jvm
    hadoop = jvm.org.apache.hadoop
    fs = hadoop.fs.FileSystem.get(hadoop.hdfs.HdfsConfiguration())
    stream = hadoop.hdfs.client.HdfsAdmin(fs.getUri(), fs.getConf()).getInotifyEventStream()
    change(jvm, fs)
    text = ""
    while not text.startswith("UnlinkEvent [path=/told,"):
        for event in stream.poll(20, jvm.java.util.concurrent.TimeUnit.SECONDS).getEvents():
            text = event.toString()
            print(re.sub(r"\b\d{13}\b", "NOW", text))
    assert stream.poll() is None and stream.getTxidsBehindEstimate() == 0
    if not overflow:
        return
    fs.mkdirs(hadoop.fs.Path("".join(f"/{level:0200}" for level in range(30))))
    fs.mkdirs(hadoop.fs.Path("/after"))
    try:
        stream.poll()
        raise AssertionError("nothing is missing")
    except Py4JJavaError as error:
        assert error.java_exception.getClass().getSimpleName() == "MissingEventsException", error
    assert stream.poll().getEvents()[0].getPath() == "/after"


if __name__ == "__main__":
    main(*sys.argv[1:])
