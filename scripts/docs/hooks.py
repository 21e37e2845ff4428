"""MkDocs hooks that let the pages keep the relative links with which they are read in the repository."""

import posixpath
import re
from pathlib import Path

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.structure.files import File, Files
from mkdocs.structure.pages import Page

ROOT = Path(__file__).resolve().parents[2]
OUTSIDE = "repository/"
LINK = re.compile(r"\[([^\]]*)\]\((?![a-z]+:)([^)\s#]+)(#[^)\s]*)?\)")


def resolve(source: str, link: str) -> str:
    return posixpath.normpath(posixpath.join(posixpath.dirname(source), link))


def site_path(source: str) -> str:
    if source.startswith("docs/"):
        return source.removeprefix("docs/")
    return OUTSIDE + source.lstrip(".").removesuffix(".md") + ".md"


def read(source: str) -> str:
    return (ROOT / source).read_text(encoding="utf-8")


def on_config(config: MkDocsConfig) -> None:
    index = "docs/README.md"
    config.nav = [{"Home": "README.md"}]
    for section, links in re.findall(r"^\| (\w+) \| (\[.*) \|$", read(index), re.MULTILINE):
        pages = [
            {title.capitalize() if title.islower() else title: site_path(resolve(index, link))}
            for title, link, _ in LINK.findall(links)
        ]
        config.nav.append({section: pages})


def on_files(files: Files, config: MkDocsConfig) -> None:
    """Adds the files outside of docs that links lead to. Source files become listings."""
    unread = ["docs/" + page.src_uri for page in files.documentation_pages()]
    while unread:
        source = unread.pop()
        for _, link, _ in LINK.findall(read(source)):
            target = resolve(source, link)
            if not (ROOT / target).is_file() or files.get_file_from_path(site_path(target)):
                continue
            content = read(target)
            if target.endswith(".md"):
                unread.append(target)
            else:
                content = f"# {target}\n\n````\n{content}\n````\n"
            files.append(File.generated(config, site_path(target), content=content))


def on_page_markdown(markdown: str, page: Page, **_: object) -> str:
    path = page.file.src_uri
    source = path.removeprefix(OUTSIDE) if path.startswith(OUTSIDE) else "docs/" + path

    def relink(link: re.Match[str]) -> str:
        target = resolve(source, link[2])
        if (ROOT / target).is_dir():
            return link[1]
        relative = posixpath.relpath(site_path(target), posixpath.dirname(path) or ".")
        return f"[{link[1]}]({relative}{link[3] or ''})"

    is_listing = not (ROOT / source).is_file()
    return markdown if is_listing else LINK.sub(relink, markdown)
