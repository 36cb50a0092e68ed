import { memo } from 'react';
import type { Edge, Point, Scene } from './layout';
import type { Progress } from './overlay';

const CORNER = 8;
const ARROW = 5;

/** Returns the point at `distance` from `from` towards `to`, but at most half way. */
function towards([x, y]: Point, [toX, toY]: Point, distance: number): Point {
  const share = Math.min(0.5, distance / Math.hypot(toX - x, toY - y));
  return [x + (toX - x) * share, y + (toY - y) * share];
}

/** Returns the SVG path of a line with rounded corners, and of its arrow head. */
function pathOf({ points, hasArrow }: Edge): string {
  const parts = points.map((point, index) => {
    const [before, after] = [points[index - 1], points[index + 1]];
    if (!before) return `M${point.join()}`;
    if (after) {
      const [start, end] = [towards(point, before, CORNER), towards(point, after, CORNER)];
      return `L${start.join()}Q${point.join()} ${end.join()}`;
    }
    const [x, y] = point;
    const [dx, dy] = [Math.sign(before[0] - x) * ARROW, Math.sign(before[1] - y) * ARROW];
    const barb = (side: number) => `M${x},${y}l${dx + dy * side},${dy + dx * side}`;
    const head = barb(0.8) + barb(-0.8);
    return `L${x},${y}${hasArrow ? head : ''}`;
  });
  return parts.join('');
}

function isTaken({ transitions, enters, leaves }: Edge, { taken, states }: Progress): boolean {
  if (enters) return states.has(enters);
  return (transitions ?? leaves?.transitions ?? []).some((transition) => taken.has(transition));
}

/** Draws all edges of one style as a single path, and those that were taken on top. */
export const Edges = memo(function Edges({
  scene,
  progress,
}: {
  scene: Scene;
  progress: Progress;
}) {
  const paths = { plain: '', error: '', taken: '', 'taken error': '' };
  for (const edge of scene.edges) {
    if (isTaken(edge, progress)) paths[edge.isError ? 'taken error' : 'taken'] += pathOf(edge);
    else paths[edge.isError ? 'error' : 'plain'] += pathOf(edge);
  }
  return (
    <svg className="diagram-edges" width={scene.width} height={scene.height} aria-hidden="true">
      {Object.entries(paths).map(([name, path]) => (
        <path key={name} className={name} d={path} />
      ))}
    </svg>
  );
});
