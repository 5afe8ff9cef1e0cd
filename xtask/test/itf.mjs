// Whether others read what the lab writes: runs as ITF come in, and itf-py, the reader of Apalache's author, opens them
// and writes them again. It comes from PyPI, so this is no part of npm test; where pip is missing it says so.

import { mkdirSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { commandLine, targetFolder } from '../build/index.mjs';
import { ROOT, Stop, must, run } from '../shell.mjs';

/** The version whose reader is asked. */
const READER = 'itf-py==0.5.0';
/** One scenario of each kind of table. */
const SCENARIOS = ['raft', 'watercraft', 'itchain'].map((protocol) => path.join('tests', 'scenarios', protocol));

const CHECK = `
import json, sys
from itf_py import trace_from_json, trace_to_json
for name in sys.argv[1:]:
    given = json.load(open(name, encoding="utf-8"))
    trace = trace_from_json(given)
    assert len(trace.states) == len(given["states"]) > 1, name
    again = trace_from_json(trace_to_json(trace))
    assert [state.values for state in again.states] == [state.values for state in trace.states], name
    print(f"itf-py reads {len(trace.states)} states of {name}")
`;

export async function main() {
  if ((await run('python3', ['-m', 'pip', '--version'], { mode: 'capture' })).status !== 0) {
    throw new Stop('This check needs Python 3 with pip.');
  }
  const program = await commandLine();
  const folder = path.join(await targetFolder(), 'itf');
  mkdirSync(folder, { recursive: true });
  const pip = ['-m', 'pip', 'install', '--quiet', '--upgrade', '--target', path.join(folder, 'python'), READER];
  await must('Fetching itf-py from PyPI', 'python3', pip, { mode: 'quiet' });
  /** @type {string[]} */
  const files = [];
  for (const scenarios of SCENARIOS) {
    const name = readdirSync(path.join(ROOT, scenarios)).find((file) => file.endsWith('.txt'));
    if (!name) throw new Stop(`There is no scenario in ${scenarios}.`);
    const file = path.join(folder, `${path.basename(scenarios)}.itf.json`);
    await must('Writing a run as ITF', program, ['run', '--itf', file, path.join(scenarios, name)]);
    files.push(file);
  }
  const env = { PYTHONPATH: path.join(folder, 'python') };
  return (await run('python3', ['-c', CHECK, ...files], { env })).status === 0 ? 0 : 1;
}
