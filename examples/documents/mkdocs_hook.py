"""MkDocs: draws each fenced block of the language consensus-lab.

Install the npm package consensus-lab in the project. With a copy of its files in docs/lab, in mkdocs.yml:

    hooks: [mkdocs_hook.py]
    extra_css: [lab/embed.css]
    extra_javascript: [{path: lab/element.js, type: module}]
    exclude_docs: lab/*.md
"""

import logging
import os
import shutil
import subprocess
from pathlib import Path

from mkdocs.exceptions import PluginError


def find_program(folder):
    """The consensus-lab in the nearest node_modules, or else the one on PATH."""
    start = Path(folder).resolve()
    places = [str(place / "node_modules" / ".bin") for place in (start, *start.parents)]
    program = shutil.which("consensus-lab", path=os.pathsep.join([*places, *os.get_exec_path()]))
    if program is None:
        raise PluginError("consensus-lab was not found: install its npm package in this project.")
    return program


def on_page_markdown(markdown, page, **_):
    folder = os.path.dirname(page.file.abs_src_path)
    command = [find_program(folder), "render", "--blocks", "-"]
    done = subprocess.run(command, input=markdown, capture_output=True, encoding="utf-8", cwd=folder)
    if done.returncode != 0:
        raise PluginError(f"{page.file.src_path}: {done.stderr}")
    for warning in done.stderr.splitlines():
        logging.getLogger("mkdocs.hooks.consensus-lab").warning("%s: %s", page.file.src_path, warning)
    return done.stdout
