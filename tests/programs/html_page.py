# SPDX-License-Identifier: Apache-2.0
"""Checks for the HTML pages that programs write: one well-formed file that loads nothing."""
import html.parser

# Elements without an end tag.
VOID = set("area base br col embed hr img input link meta source track wbr".split())
# Attributes that can load a file.
LOADING = {"src", "href", "srcset", "data", "poster", "action", "xlink:href", "background"}
EMBEDDED = "data:image/jpeg;base64,", "data:image/svg+xml;base64,"


class Page(html.parser.HTMLParser):
    """Collects tags and text. Elements must be closed in order."""

    def __init__(self):
        super().__init__()
        self.open, self.tags, self.headings, self.text = [], [], [], []

    def handle_starttag(self, tag, attributes):
        self.tags.append((tag, dict(attributes)))
        if tag not in VOID:
            self.open.append(tag)

    def handle_startendtag(self, tag, attributes):
        self.tags.append((tag, dict(attributes)))

    def handle_endtag(self, tag):
        assert self.open and self.open[-1] == tag, (tag, self.open)
        self.open.pop()

    def handle_data(self, data):
        if self.open and self.open[-1] not in ("style", "script"):
            self.text.append(data)


def parse(path):
    page = Page()
    page.source = path.read_text(encoding="utf-8")
    page.feed(page.source)
    page.close()
    assert page.open == [], page.open
    return page


def check(page):
    tags = [tag for tag, _ in page.tags]
    assert "script" not in tags and "link" not in tags and "iframe" not in tags
    for tag, attributes in page.tags:
        for name, value in attributes.items():
            inside = value.startswith(("#", *EMBEDDED)) if name in LOADING else True
            assert inside, (tag, name, value[:60])
            assert not name.startswith("on"), (tag, name)
        if tag == "img":
            assert attributes["alt"].strip(), attributes
            assert attributes["width"] and attributes["height"], attributes
        if tag == "svg":
            hidden = attributes.get("aria-hidden") == "true"
            assert hidden or attributes.get("aria-label"), attributes
        if tag == "th":
            assert attributes["scope"] in ("row", "col"), attributes
    for address in ("http:", "https:", "url(", "@import", "//"):
        outside = page.source if address != "//" else "".join(page.text)
        assert address not in outside, address
    links = {one["href"][1:] for tag, one in page.tags if tag == "a" and "download" not in one}
    ids = [attributes["id"] for _, attributes in page.tags if "id" in attributes]
    assert links <= set(ids) and len(set(ids)) == len(ids), (links, ids)
    assert tags.count("h1") == 1 and tags.count("table") == tags.count("caption")
    assert page.tags[0] == ("html", {"lang": "en"})
