// Cards of small runs, for tests of the painters.

import { openLab } from './core.mjs';

const nameOf = (row) => `n${row}`;

/**
 * A cluster in which `count` nodes have started. It began with `founders`, some of which may start later.
 * `cardWith` gives its card after a partition into sides, which are lists of rows.
 */
export async function clusterOf(founders, count = founders) {
  const names = Array.from({ length: Math.max(founders, count) }, (_, row) => nameOf(row));
  const spacing = count < founders ? 1000 : 0;
  const spawns = names.slice(founders).map((name) => `at 0s spawn ${name} through n0\n`);
  const script = `protocol watercraft\nnodes ${names.slice(0, founders).join(' ')}\nspacing ${spacing}ms\n`;
  const lab = await openLab(script + spawns.join(''), { seed: '1' });
  await lab.advance({ untilMs: spacing * (count - 1), eventsMax: 100_000 });
  const cardWith = async (sides = [], request = {}) => {
    if (sides.length > 1) await lab.act(`partition ${sides.map((side) => side.map(nameOf).join(' ')).join(' | ')}`);
    const { frame } = lab.status();
    return lab.card({ kind: 'live', frame, since: frame, ...request });
  };
  return { cardWith, dispose: lab.dispose };
}

/** The ids of a card's columns in the order of their ranks. Those that are always shown have a "!". */
export const rankedIds = ({ shown, columns }) =>
  shown
    .toSorted((one, other) => one.rank - other.rank)
    .map(({ index, rank }) => columns[index].id + (rank === 0 ? '!' : ''))
    .join(' ');
