// What each rule is needed for: the rules of all protocols, scenarios, shortest schedules and random runs come in, and
// docs/rules.md goes out.

import { existsSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { ROOT, run, say } from '../shell.mjs';
import { commandLine } from '../build/index.mjs';
import { SCENARIOS, protocolFolders } from '../build/scenario-folders.mjs';

const PAPER = path.join(ROOT, 'docs', 'rules.md');
const HEAD = `# What each rule is needed for

Written by \`node xtask/main.mjs docs rules\`. A scenario breaks without the rule and holds with it; a variant that is off by itself may be what breaks
it instead. A counterexample was found by the checker. The random run violates the listed expectation without the rule, and holds
with it. Replay one from the profile \`mixed\` with \`consensus-lab swarm --protocol NAME --transport direct --seed N --rules=-RULE\`. The others
are variations of a scenario: \`consensus-lab swarm FILE --seed N\`, with the rest of the scenario's fix in \`--rules\`.
`;

/** Protocol, rule, source, seed and violated expectation. */
const RANDOM_RUNS = readFileSync(path.join(ROOT, 'tests', 'swarm', 'rules.tsv'), 'utf8')
  .split('\n')
  .map((row) => row.split('\t'));

/** The scenarios of a protocol, each with the words of its verdict's fix. @param {string} protocol */
function scenariosOf(protocol) {
  const files = readdirSync(path.join(SCENARIOS, protocol)).filter((name) => name.endsWith('.txt'));
  return files.sort().map((file) => {
    const script = readFileSync(path.join(SCENARIOS, protocol, file), 'utf8');
    const fix = /^verdict +broken, fixed (.*)$/m.exec(script)?.[1]?.split(/[\s,]+/) ?? [];
    return { name: path.basename(file, '.txt'), fix };
  });
}

/**
 * @param {string} protocol
 * @param {string} program
 */
async function tableOf(protocol, program) {
  const { output } = await run(program, ['rules', protocol], { mode: 'capture' });
  const scenarios = scenariosOf(protocol);
  const rows = [...output.matchAll(/^ {2}(\w+) \((on|off)\) {2}(.*)$/gm)].map(([, rule = '', , title = '']) => {
    const links = scenarios
      .filter(({ fix }) => fix.includes(rule))
      .map(({ name }) => `[${name}](../tests/scenarios/${protocol}/${name}.txt)`);
    const harm = `harms/${protocol}/${rule}.txt`;
    const shortest = existsSync(path.join(ROOT, 'docs', harm)) ? `[script](${harm})` : '';
    const [, , source, seed, violated] = RANDOM_RUNS.find((row) => row[0] === protocol && row[1] === rule) ?? [];
    const random = source ? `\`${violated}\` in ${source}, seed ${seed}` : '';
    return `| \`${rule}\` | ${title} | ${links.join(', ')} | ${shortest} | ${random} |`;
  });
  say(`${protocol}: ${rows.length} rules`);
  return `## ${protocol}\n\n| rule | what it says | scenarios | counterexample | random run |\n|---|---|---|---|---|\n${rows.join('\n')}\n`;
}

/** @param {import('../main.mjs').Arguments} args */
export async function main({ values }) {
  const program = values['program'] ?? (await commandLine());
  const tables = [];
  for (const protocol of protocolFolders()) tables.push(await tableOf(protocol, program));
  writeFileSync(PAPER, [HEAD, ...tables].join('\n'));
}
