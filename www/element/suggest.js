/**
 * Suggests actions to try at a frame, each with a label and a script line. It is protocol-independent: a node counts as
 * a leader if one of its cells has the `leader` tone.
 */

/** @typedef {import('../engine/messages.js').Frame} Frame */
/** @typedef {{command: import('../view/dom.js').Command, title: string, help: string}} Suggestion */

const SUGGESTIONS_MAX = 4;

/**
 * @param {Pick<Frame, 'rows' | 'cuts'>} frame
 * @param {Pick<import('../engine/messages.js').Setup, 'requests'>['requests']} [requests]
 * @param {string[]} [lines] - the script and the actions so far
 * @returns {Suggestion[]}
 */
export function suggest({ rows, cuts }, requests = [], lines = []) {
  const running = rows.filter((row) => row.status === 'running');
  const leads = (/** @type {import('../engine/messages.js').Row} */ row) =>
    row.cells.find((cell) => cell.tone === 'leader');
  const leader = running.find(leads);
  const isDown = rows.find((row) => row.status === 'crashed');
  /** @type {Suggestion[]} */
  const all = [];
  if (isDown)
    all.push({
      command: `restart ${isDown.name}`,
      title: `Restart ${isDown.name}`,
      help: 'It restarts from its disk.',
    });
  if (leader && running.length > 1) {
    const role = leads(leader)?.values[0] ?? 'leader';
    all.push({
      command: `crash ${leader.name}`,
      title: `Crash ${leader.name}, ${running.filter(leads).length > 1 ? 'a' : 'the'} ${role}`,
      help: 'See how long the others take to notice, and who takes its place.',
    });
  }
  const example = requests.find((request) => request.example !== '');
  const asked = leader ?? running[0];
  if (example && asked) {
    const request = withNewValue(example.example, lines);
    all.push({
      command: `${request} at ${asked.name}`,
      title: `${request.replace(/^./, (first) => first.toUpperCase())} through ${asked.name}`,
      help: example.help,
    });
  }
  const sides = sidesOf(rows, leader?.name);
  if (cuts.length > 0) {
    all.push({ command: 'merge', title: 'Heal the network', help: 'All links work again.' });
  } else if (sides) {
    const { one, other, hasMajority } = sides;
    const where = `${one.join(', ')} on one side, ${other.join(', ')} on the other`;
    all.push({
      command: `partition ${one.join(' ')} | ${other.join(' ')}`,
      title: hasMajority ? `Split ${other.length} | ${one.length}` : 'Split the network (no side will have a majority)',
      help: hasMajority ? `${where}, which has a running majority.` : `${where}. Too few nodes are up for a majority.`,
    });
  }
  return all.slice(0, SUGGESTIONS_MAX);
}

/**
 * Replaces the value of a request like `write x=1` by one that no line has used, so that two writes can be told apart.
 * @param {string} request
 * @param {string[]} lines
 */
function withNewValue(request, lines) {
  const key = /(\w+)=\d+$/.exec(request)?.[1];
  if (key === undefined) return request;
  const used = [...lines.join('\n').matchAll(new RegExp(`\\b${key}=(\\d{1,9})\\b`, 'g'))];
  return request.replace(/\d+$/, String(used.reduce((most, [, value]) => Math.max(most, Number(value)), 0) + 1));
}

/**
 * Chooses a partition. The second side gets a running majority and all crashed nodes; the leader is on the first, which
 * forces an election. If too few nodes are up for that, the first side is a single node. Returns null if fewer than two
 * are up.
 * @param {Frame['rows']} rows
 * @param {string | undefined} leader
 * @returns {{one: string[], other: string[], hasMajority: boolean} | null}
 */
function sidesOf(rows, leader) {
  const present = rows.filter((row) => row.status !== 'left');
  const running = present.filter((row) => row.status === 'running').map((row) => row.name);
  const majority = Math.floor(present.length / 2) + 1;
  if (running.length < 2) return null;
  const minoritySize = Math.max(1, Math.min(Math.floor(running.length / 2), running.length - majority));
  const one = running
    .toSorted((one, other) => Number(other === leader) - Number(one === leader))
    .slice(0, minoritySize);
  const other = present.map((row) => row.name).filter((name) => !one.includes(name));
  return { one, other, hasMajority: running.length - minoritySize >= majority };
}
