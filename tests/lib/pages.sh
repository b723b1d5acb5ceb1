# Sourced after cluster.sh by the tests of web pages. Without a browser the test is skipped.
# shellcheck shell=bash
command -v chromium >/dev/null || skip_unless_required "no browser: apt-get install chromium"

# The command that starts a browser. It can reach nothing but this machine's loopback.
browser=(env HOME="$scratch" chromium --headless --no-sandbox --disable-gpu --disable-dev-shm-usage
  --disable-background-networking --no-proxy-server --host-resolver-rules='MAP * ~NOTFOUND, EXCLUDE 127.0.*'
  --user-data-dir="$scratch/browser")

# browse URL: prints the document that the browser has built.
browse() { timeout $((90 * slowdown)) "${browser[@]}" --dump-dom "$1" 2>>"$scratch/browser.log"; }

# fetch URL: prints the answer's body, without a browser and without following a redirect.
fetch() {
  python3 -c 'import http.client, sys
_, _, server, path = sys.argv[1].split("/", 3)
connection = http.client.HTTPConnection(server, timeout=60)
connection.request("GET", "/" + path)
sys.stdout.buffer.write(connection.getresponse().read())' "$1"
}

says() { [[ $(fetch "$1") == *"$2"* ]]; }  # URL TEXT
