"""What spark_test.sh checks from inside a Spark application, after the programs of docs/spark.md."""
import json
import time
import urllib.request


def get(url):
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url, timeout=120) as answer:
        assert answer.url.split("/")[2] == url.split("/")[2], f"{url} led away to {answer.url}"
        return answer.read().decode()


def eventually(condition):
    deadline = time.monotonic() + 300
    while not condition():
        assert time.monotonic() < deadline, "did not come true"
        time.sleep(0.2)


def resource_manager(context):
    return "http://" + context._jsc.hadoopConfiguration().get("yarn.resourcemanager.webapp.address")


def proxy(context):
    """The ResourceManager shows Spark's page, with links that stay behind the proxy."""
    base = f"/proxy/{context.applicationId}"
    page = get(resource_manager(context) + base + "/")
    assert "Spark Jobs" in page and f'href="{base}/stages/"' in page, page
    assert "{" in get(resource_manager(context) + base + "/static/webui.css")
    assert "Details for Job 0" in get(resource_manager(context) + base + "/jobs/job/?id=0")
    assert json.loads(get(resource_manager(context) + base + "/api/v1/applications"))[0]["name"] == "course"


def dynamic_allocation(context):
    """Idle executors go back to the cluster, and new work gets new ones."""
    report = f"{resource_manager(context)}/ws/v1/cluster/apps/{context.applicationId}"
    eventually(lambda: json.loads(get(report))["app"]["runningContainers"] == 1)
    assert context.range(100, numSlices=1).sum() == 4950


def shuffle_between_hosts(context):
    """A barrier stage runs on both executors at once, so the one reducer has to fetch from another host."""
    def host(_):
        import socket
        yield socket.gethostname()

    hosts = context.range(2, numSlices=2).barrier().mapPartitions(host).repartition(1).collect()
    assert sorted(hosts) == ["node2", "node3"], hosts
