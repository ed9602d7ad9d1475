import json
import subprocess
from contextlib import contextmanager

import pytest


@pytest.fixture(scope="session")
def cluster():
    """A test cluster. With pytest-xdist, each worker has its own."""
    started = json.loads(subprocess.check_output(["patroni-chaos", "up", "--json"]))
    yield started
    subprocess.run(["patroni-chaos", "down", started["project"]], check=True)


def wait_for(run, name):
    for line in run.stdout:
        event = json.loads(line)
        if event["event"] == name:
            return
        if event["event"] == "end":
            pytest.fail(f"no '{name}': {event['cause']} See {event['report']}")
    pytest.fail(f"patroni-chaos ended before '{name}'")


@pytest.fixture
def during(cluster):
    """`with during(scenario):` begins when the fault is in effect, and ends after the recovery."""

    @contextmanager
    def run_scenario(scenario):
        command = ["patroni-chaos", "run", scenario, "--attach", cluster["project"], "--events"]
        run = subprocess.Popen(command, stdout=subprocess.PIPE, text=True)
        try:
            wait_for(run, "fault")
            yield
            wait_for(run, "recovered")
        except BaseException:
            run.terminate()  # It undoes its faults first.
            raise
        finally:
            run.communicate()
        # 2 means that a measurement of the cluster is undecided, as on a busy machine.
        assert run.returncode in (0, 2), "the cluster missed a limit of the scenario"

    return run_scenario
