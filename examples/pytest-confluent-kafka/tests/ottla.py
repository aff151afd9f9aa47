"""Starts Ottla and calls its HTTP API, with only the standard library."""

import json
import subprocess
import threading
import urllib.error
import urllib.parse
import urllib.request

# A wait ends as soon as its condition holds, so a long limit costs nothing and suits a busy CI machine.
TIMEOUT_MS = 30_000

# The broker is on this machine, so a proxy from the environment must not be used.
opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))


class Ottla:
    def __init__(self, *arguments: str):
        command = ["ottla", "--ephemeral", "--host", "127.0.0.1", "--port", "0", *arguments]
        self._process = subprocess.Popen(command, stderr=subprocess.PIPE, text=True)
        # Ottla prints its address when it is ready.
        printed = ""
        for line in self._process.stderr:
            printed += line
            if line.split()[:1] == ["bootstrap"]:
                self.bootstrap_servers = line.split()[1]
                break
        else:
            raise RuntimeError(f"ottla exited with status {self._process.wait()}:\n{printed}")
        # A pipe that nobody reads would fill up.
        threading.Thread(target=self._process.stderr.read, daemon=True).start()

    def stop(self):
        self._process.terminate()
        self._process.wait()

    def produce(self, topic, records):
        return self._call("POST", f"/topics/{topic}/records", records)

    def records(self, topic, at_least=0):
        query = urllib.parse.urlencode({"atLeast": at_least, "timeoutMs": TIMEOUT_MS})
        return self._call("GET", f"/topics/{topic}/records?{query}")

    def wait_for(self, **condition):
        self._call("POST", "/wait", {"timeoutMs": TIMEOUT_MS, **condition})

    def fault(self, **rule):
        return self._call("POST", "/faults", rule)["id"]

    def hits(self, fault_id):
        return self._call("GET", f"/faults/{fault_id}")["hits"]

    def reset(self):
        self._call("POST", "/reset", {})

    def _call(self, method, path, body=None):
        request = urllib.request.Request(
            f"http://{self.bootstrap_servers}/api/v1{path}",
            method=method,
            data=None if body is None else json.dumps(body).encode(),
            headers={"Content-Type": "application/json"},
        )
        try:
            with opener.open(request, timeout=2 * TIMEOUT_MS / 1000) as response:
                return json.loads(response.read() or "null")
        except urllib.error.HTTPError as error:
            # The body explains the failure. After a timeout, it says what was seen instead.
            raise AssertionError(error.read().decode()) from None
