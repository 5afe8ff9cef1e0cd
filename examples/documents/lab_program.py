"""What the adapters for MkDocs and Sphinx share: the package's files, and one running program for a build."""

import atexit
import json
import os
import re
import shutil
import subprocess
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
from functools import cache
from pathlib import Path

PACKAGE = Path(__file__).resolve().parent.parent


class RenderError(Exception):
    """A figure is invalid, or its run contradicts the document."""


@dataclass
class Rendered:
    text: str
    figures: list[str]
    warnings: list[str]


def command(*args: str) -> list[str]:
    node = shutil.which("node")
    if node is None:
        raise RenderError("consensus-lab needs Node.js, which was not found.")
    return [node, str(PACKAGE / "bin" / "consensus-lab.js"), *args]


def copy_files(site: Path, folder: Path) -> None:
    """Copies what the labs in the pages of a built site load."""
    done = subprocess.run(command("copy", str(site), str(folder)), capture_output=True, encoding="utf-8", check=False)
    if done.returncode != 0:
        raise RenderError(done.stderr.strip())


class Program:
    """`consensus-lab render --blocks --stream`, which answers a line with a line, and ends after an error."""

    def __init__(self, project: Path) -> None:
        # A pipe could fill up while nobody reads it.
        self.errors = tempfile.TemporaryFile()
        args = command("render", "--blocks", "--stream", "-")
        pipe = subprocess.PIPE
        self.process = subprocess.Popen(args, cwd=project, stdin=pipe, stdout=pipe, stderr=self.errors)
        atexit.register(self.process.kill)

    def ask(self, request: dict) -> dict:
        try:
            self.process.stdin.write(json.dumps(request).encode() + b"\n")
            self.process.stdin.flush()
        except OSError:
            pass  # It has ended, and has said why.
        if reply := self.process.stdout.readline():
            return json.loads(reply)
        status = self.process.wait()
        self.errors.seek(0)
        raise RenderError(self.errors.read().decode(errors="replace").strip() or f"consensus-lab has ended: {status}")


@cache
def program_of(project: Path, _process_id: int) -> Program:
    """Each process of a parallel build needs its own."""
    return Program(project)


def render(project: Path, file: Path, text: str, place: Callable[[int], str], marker: str | None = None) -> Rendered:
    """Renders the blocks of a Markdown text that belongs to `file`. `place` names a line of that text in messages.

    With a `marker`, that word stands in the result's text for each of its `figures`.
    """

    def placed(messages: str) -> str:
        return re.sub(r"(?m)^-:(\d+)", lambda line: place(int(line[1])), messages)

    try:
        reply = program_of(project, os.getpid()).ask({"file": str(file), "text": text, "marker": marker})
    except RenderError as error:
        program_of.cache_clear()
        raise RenderError(placed(str(error))) from None
    return Rendered(reply["text"], reply["figures"], [placed(warning) for warning in reply["warnings"]])
