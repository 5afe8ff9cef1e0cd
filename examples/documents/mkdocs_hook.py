"""MkDocs: draws each fenced block of the language consensus-lab.

With the files of the npm package in docs/lab, in mkdocs.yml:

    hooks: [mkdocs_hook.py]
    extra_css: [lab/embed.css]
    extra_javascript: [{path: lab/element.js, type: module}]
    exclude_docs: lab/*.md
"""

import os
import subprocess

from mkdocs.exceptions import PluginError


def on_page_markdown(markdown, page, **_):
    folder = os.path.dirname(page.file.abs_src_path)
    command = ["consensus-lab", "render", "--blocks", "-"]
    done = subprocess.run(command, input=markdown, capture_output=True, encoding="utf-8", cwd=folder)
    if done.returncode != 0:
        raise PluginError(f"{page.file.src_path}: {done.stderr}")
    return done.stdout
