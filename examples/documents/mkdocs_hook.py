"""MkDocs: draws each fenced block of the language consensus-lab.

Install the npm package consensus-lab beside mkdocs.yml, and write there:

    hooks:
      - node_modules/consensus-lab/adapters/mkdocs_hook.py
"""

import logging
import re
import uuid
from collections.abc import Callable
from difflib import SequenceMatcher
from pathlib import Path

from lab_program import RenderError, copy_files, render
from markdown import Markdown
from markdown.extensions import Extension
from markdown.preprocessors import Preprocessor
from mkdocs.config.config_options import ExtraScriptValue
from mkdocs.config.defaults import MkDocsConfig
from mkdocs.exceptions import PluginError
from mkdocs.structure.pages import Page
from mkdocs.utils.meta import get_data

MARKER = f"figure{uuid.uuid4().hex}"
# Python-Markdown runs its preprocessors from the highest priority down: snippets are included at 32, whitespace is
# normalised at 30, which would damage a stashed figure's placeholder, and other extensions take fences at 31 and 25.
BEFORE_INCLUDES, AFTER_INCLUDES, AFTER_WHITESPACE = 100, 31.5, 29

# The pages of this build so far.
pages: list[Page] = []


class Step(Preprocessor):
    def __init__(self, change: Callable[[str], str]) -> None:
        super().__init__()
        self.change = change

    def run(self, lines: list[str]) -> list[str]:
        return self.change("\n".join(lines)).split("\n")


class Figures:
    """The figures of one text. The parser sees only placeholders, because it would change HTML inside a container."""

    def __init__(self, md: Markdown, project: Path, docs: Path) -> None:
        self.md = md
        self.project = project
        self.docs = docs
        self.source = ""
        self.figures: list[str] = []

    def note_source(self, text: str) -> str:
        self.source = text
        return text

    def file(self) -> Path:
        """That of the text's page. Plug-ins convert pages again later, such as for the excerpts of a blog."""
        found = (page for page in reversed(pages) if page.markdown and page.markdown in self.source)
        page = next(found, pages[-1] if pages else None)
        if page is None:
            return self.docs / "index.md"
        return Path(page.file.abs_src_path or self.docs / page.file.src_path)

    def draw(self, text: str) -> str:
        self.figures = []
        if not re.search(r"(```|~~~).*consensus-lab", text):
            return text
        file = self.file()
        # A generated page has no file.
        source = file.read_text(encoding="utf-8-sig") if file.is_file() else text
        # In place of the front matter, so that the lines that a message mentions are the file's.
        padding = "\n" * (source.count("\n") - get_data(source)[0].count("\n"))

        def place(line: int) -> str:
            return f"{file}:{line_in(source, padding + text, line)}"

        try:
            rendered = render(self.project, file, padding + text, place, MARKER)
        except RenderError as error:
            raise PluginError(str(error)) from None
        for warning in rendered.warnings:
            logging.getLogger("mkdocs.hooks.consensus-lab").warning("%s", warning)
        self.figures = rendered.figures
        return rendered.text[len(padding):]

    def stash(self, text: str) -> str:
        figures = iter(self.figures)
        return re.sub(MARKER, lambda _: self.md.htmlStash.store(next(figures)), text)


def line_in(source: str, text: str, line: int) -> str:
    """The line of a page's source that has become a line of its text, in which other files are included."""
    parts = SequenceMatcher(None, source.split("\n"), text.split("\n"), autojunk=False).get_opcodes()
    for kind, in_source, _, start, end in parts:
        if start < line <= end:
            return str(in_source + line - start) if kind == "equal" else f"{in_source + 1} (included)"
    return str(line)


class LabExtension(Extension):
    def __init__(self, project: Path, docs: Path) -> None:
        super().__init__()
        self.project = project
        self.docs = docs

    def extendMarkdown(self, md: Markdown) -> None:
        figures = Figures(md, self.project, self.docs)
        md.preprocessors.register(Step(figures.note_source), "consensus-lab-source", BEFORE_INCLUDES)
        md.preprocessors.register(Step(figures.draw), "consensus-lab-draw", AFTER_INCLUDES)
        md.preprocessors.register(Step(figures.stash), "consensus-lab-stash", AFTER_WHITESPACE)


def on_config(config: MkDocsConfig) -> None:
    pages.clear()
    project = Path(config.config_file_path).resolve().parent
    config.markdown_extensions.append(LabExtension(project, Path(config.docs_dir)))
    script = ExtraScriptValue("assets/consensus-lab/element.js")
    script.type = "module"
    config.extra_javascript.append(script)
    # First, so that the site's own style sheets override it.
    config.extra_css.insert(0, "assets/consensus-lab/embed.css")


def on_post_build(config: MkDocsConfig) -> None:
    try:
        copy_files(Path(config.site_dir), Path(config.site_dir, "assets", "consensus-lab"))
    except RenderError as error:
        raise PluginError(str(error)) from None


def on_page_markdown(markdown: str, page: Page, **_: object) -> str:
    pages.append(page)
    return markdown
