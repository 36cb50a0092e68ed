"""A bar chart as SVG."""

from collections.abc import Mapping
from xml.sax.saxutils import escape

WIDTH, MARGIN, LINE = 720, 16, 22
BAR_LEFT, BAR_WIDTH_MAX = 200, 440
FIRST_COLOUR, OTHER_COLOUR = '#1f6feb', '#8c959f'


def bars(title: str, groups: Mapping[str, Mapping[str, float]]) -> str:
    """Draws each group's values on one linear scale. The first bar of a group is highlighted."""
    largest = max((value for group in groups.values() for value in group.values()), default=0)
    parts: list[str] = []
    y = MARGIN + LINE // 2

    def text(x: float, content: str, weight: str = 'normal') -> None:
        parts.append(f'<text x="{x:.0f}" y="{y}" font-weight="{weight}">{escape(content)}</text>')

    text(MARGIN, title, 'bold')
    for heading, group in groups.items():
        y += LINE * 3 // 2
        text(MARGIN, heading, 'bold')
        for index, (label, value) in enumerate(group.items()):
            y += LINE
            width = max(1, BAR_WIDTH_MAX * value / (largest or 1))
            colour = OTHER_COLOUR if index else FIRST_COLOUR
            text(MARGIN, label)
            parts.append(
                f'<rect x="{BAR_LEFT}" y="{y - 13}" width="{width:.0f}" height="16" '
                f'fill="{colour}"/>'
            )
            text(BAR_LEFT + width + 6, f'{value:,.0f}')
    return '\n'.join([
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{y + MARGIN}" '
        'role="img" font-family="sans-serif" font-size="13" fill="#1f2328">',
        f'<title>{escape(title)}</title>',
        '<rect width="100%" height="100%" fill="#ffffff"/>',
        *parts,
        '</svg>\n',
    ])
