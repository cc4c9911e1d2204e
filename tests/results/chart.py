# SPDX-License-Identifier: Apache-2.0
"""A chart of shares over time, as SVG."""

import math

WIDTH, HEIGHT = 720, 380
LEFT, RIGHT, TOP, BOTTOM = 60, 660, 30, 330
COLOURS = ("#d55e00", "#0072b2", "#444444")  # distinct for colour-blind readers, too


def text(x: float, y: float, words: str, anchor: str = "middle", colour: str = "#444") -> str:
    return f'<text x="{x:.0f}" y="{y:.0f}" text-anchor="{anchor}" fill="{colour}">{words}</text>'


def line_chart(lines: dict[str, list[tuple[float, float]]], *, across: str, up: str) -> str:
    """Each line is named at its last point."""
    points = [point for line in lines.values() for point in line]
    end = math.ceil(max(x for x, _ in points))
    lowest = min(9, math.floor(10 * min(y for _, y in points)))  # in tenths

    def place(x: float, y: float) -> tuple[float, float]:
        height = (10 * y - lowest) / (10 - lowest)
        return LEFT + (RIGHT - LEFT) * x / end, BOTTOM - (BOTTOM - TOP) * height

    parts = [text(LEFT, TOP - 12, up), text((LEFT + RIGHT) / 2, HEIGHT - 10, across)]
    for tenth in range(lowest, 11):
        _, y = place(0, tenth / 10)
        parts.append(f'<path d="M{LEFT} {y:.0f}H{RIGHT}" stroke="#ddd"/>')
        parts.append(text(LEFT - 8, y + 4, f"{tenth / 10:.1f}", "end"))
    for tick in range(0, end + 1, math.ceil(end / 10)):
        parts.append(text(place(tick, 0)[0], BOTTOM + 20, str(tick)))
    for (name, line), colour in zip(lines.items(), COLOURS, strict=False):
        places = [place(*point) for point in line]
        path = " ".join(f"{x:.0f},{y:.0f}" for x, y in places)
        parts.append(f'<polyline points="{path}" fill="none" stroke="{colour}" stroke-width="2"/>')
        parts += [f'<circle cx="{x:.0f}" cy="{y:.0f}" r="3" fill="{colour}"/>' for x, y in places]
        parts.append(text(places[-1][0], places[-1][1] - 10, name, colour=colour))
    size = f'width="{WIDTH}" height="{HEIGHT}"'
    font = 'font-family="sans-serif" font-size="14"'
    head = f'<svg xmlns="http://www.w3.org/2000/svg" {size} {font}>'
    return "\n".join([head, f'<rect {size} fill="white"/>', *parts, "</svg>\n"])
