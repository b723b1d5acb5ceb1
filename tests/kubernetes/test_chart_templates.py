"""Helm lints and renders the chart. Nothing here talks to a cluster."""

import os
import ipaddress
import re
import subprocess
from pathlib import Path
from xml.etree import ElementTree

import pytest
from prerequisites import COMPAT_CACHE, skip_unless_required

CHART = Path(__file__).resolve().parents[2] / "packaging/helm/tusk"
HELM = COMPAT_CACHE / "helm/bin/helm"
if not HELM.exists():
    skip_unless_required("no Helm: run tests/compat/install.sh")


def helm(*words):
    variables = {"KUBECONFIG": os.devnull, "HOME": os.getcwd()}
    return subprocess.run([HELM, *words], env=variables, capture_output=True, text=True)


def rendered(*options):
    done = helm("template", "lab", CHART, *options)
    assert done.returncode == 0, done.stderr
    return done.stdout


def site_keys(manifests):
    files = map(ElementTree.fromstring, re.findall("<configuration>.*?</configuration>", manifests, re.DOTALL))
    return {key.findtext("name"): key.findtext("value") for file in files for key in file}


@pytest.mark.parametrize("value", ["security=secure", "security=open", "security=encrypted", "highAvailability=true"])
def test_the_chart_passes_the_linter_and_sets_only_keys_that_tusk_knows(value):
    done = helm("lint", "--strict", CHART, "--set", value)
    assert done.returncode == 0, done.stdout
    reference = (CHART.parents[2] / "docs/reference/keys.md").read_text()
    own_keys = [key for key in site_keys(rendered("--set", value)) if key.startswith("tusk.")]
    assert own_keys and [key for key in own_keys if f"`{key}`" not in reference] == []


def test_the_authority_vouches_only_for_the_namespace_private_addresses_and_the_allowed_hosts():
    hosts = r"config.tusk\.http\.allowed-hosts=pages.example.org\, *"
    keys = site_keys(rendered("--namespace=team", "--set", "security=encrypted", "--set", hosts))
    entries = keys["tusk.tls.authority.names"].split(",")
    names = [entry for entry in entries if "/" not in entry]
    assert names == ["team.svc", "team.svc.cluster.local", "pages.example.org"]
    assert not any(ipaddress.ip_network(entry).is_global for entry in entries if "/" in entry)


def test_a_browser_may_call_the_pages_by_the_names_of_their_service():
    names = site_keys(rendered())["tusk.http.allowed-hosts"].split(",")
    assert [name.partition("-pages")[2].count(".") for name in names] == [2, 4, 1, 0]


def test_each_container_is_restricted_and_has_limits():
    manifests = rendered("--set", "highAvailability=true")
    containers = manifests.count('image: "tusk:latest"')
    for line in ("allowPrivilegeEscalation: false", "readOnlyRootFilesystem: true", 'resources: {"limits":'):
        assert manifests.count(line) == containers > 0
    assert site_keys(manifests)["tusk.security.enabled"] == "true"


def test_the_values_of_keys_stay_as_they_were_written():
    odd = 'a<b> & "c" {{ .d }} $(e) 한글'
    Path("values.json").write_text('{"config": {"dfs.blocksize": 134217728, "dfs.permissions.enabled": false}}')
    Path("odd").write_text(odd)
    keys = site_keys(rendered("--values=values.json", r"--set-file=config.my\.key=odd"))
    assert (keys["dfs.blocksize"], keys["dfs.permissions.enabled"], keys["my.key"]) == ("134217728", "false", odd)


def test_more_workers_restart_no_pod():
    before, after = (
        set(re.findall("checksum/config: .*", rendered(f"--set=worker.replicas={count}"))) for count in (3, 5)
    )
    assert before == after != set()


@pytest.mark.parametrize("value", ["workers=3", "worker.replicas=0", "security=true", "client.user=a b"])
def test_the_schema_refuses_a_wrong_value(value):
    done = helm("template", "lab", CHART, "--set", value)
    assert done.returncode != 0 and value.split("=")[0].split(".")[-1] in done.stderr
