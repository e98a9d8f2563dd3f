import asyncio
import os
import pathlib
import tempfile

import pytest

FAULT = os.environ.get("FAULT")
if FAULT == "load":
    raise RuntimeError("no configuration")


def is_first_attempt():
    marker = pathlib.Path(tempfile.gettempdir(), "attempted")
    is_first = not marker.exists()
    marker.touch()
    return is_first


async def client():
    if FAULT == "slow":
        raise TimeoutError("no leader yet")
    assert FAULT != "lost" and not (FAULT == "flaky" and is_first_attempt()), "entry lost"


async def clients():
    async with asyncio.TaskGroup() as group:
        group.create_task(client())


def test_elects():
    pass


def test_replicates():
    if FAULT == "crash":
        os.abort()
    asyncio.run(clients())


@pytest.mark.skip
def test_snapshots():
    pass


@pytest.mark.xfail
def test_compacts():
    assert False, "not written yet"
