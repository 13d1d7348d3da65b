"""The fixture `hashslot`: a simulated Redis Cluster for each test that requests one.

If a test fails, its run is saved to a file, which can be opened in the lab and stepped through.
The report also says what the clients saw, and which mistakes they made.
"""

from __future__ import annotations

from collections.abc import Generator, Iterator
from pathlib import Path
from typing import Any

import pytest

from hashslot import Cluster

# An attribute of a test item. pytest imports this module in every run, also pytest 6, which has no
# `Item.stash`.
HAS_FAILED = "_hashslot_has_failed"


@pytest.fixture
def hashslot_options() -> list[str]:
    """The options of the cluster; override this fixture in a project, module or class."""
    return []


@pytest.fixture
def hashslot(
    request: pytest.FixtureRequest, tmp_path: Path, hashslot_options: list[str]
) -> Iterator[Cluster]:
    """A cluster of six nodes whose time advances only when the test requests it."""
    with Cluster(*hashslot_options) as cluster:
        yield cluster
        if getattr(request.node, HAS_FAILED, False):
            _print_requests(cluster)
            run = tmp_path / "hashslot.session"
            cluster.save(run)
            print(f"The run of the cluster is in {run}: drop this file on the page of hashslot.")


def _print_requests(cluster: Cluster) -> None:
    counts = "{served} served, {refused} refused, {lost} lost, {unknown} unknown to the client"
    print(f"Requests: {counts.format_map(cluster.requests())}.")
    for mistake in cluster.mistakes(probable=True):
        print("{client}: {evidence} {advice}".format_map(mistake))


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, Any, None]:
    """Records on the test item that the test failed, for the fixture's teardown."""
    report = (yield).get_result()
    if report.when == "call" and report.failed:
        setattr(item, HAS_FAILED, True)
