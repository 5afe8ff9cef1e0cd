// What each rule is needed for: the rules of all protocols, scenarios, shortest schedules and random runs come in, and
// docs/rules.md goes out.
//
//   node xtask/rules.mjs [--program PATH]     with a command line that is compiled already

import { existsSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { ROOT, command, run, say } from './shell.mjs';
import { commandLine } from './build/index.mjs';
import { protocolFolders } from './build/scenario-folders.mjs';
import { knownHarms } from './swarm.mjs';
import { brokenScenarios } from './variations.mjs';

const PAPER = path.join(ROOT, 'docs', 'rules.md');
const HEAD = `# What each rule is needed for

Written by \`node xtask/rules.mjs\`. A scenario breaks without the rule and holds with it; a variant that is off by itself may be what breaks
it instead. A shortest schedule was found by the checker. Without the rule the random run breaks what stands there, and with it not:
\`node xtask/swarm.mjs --run RUN --protocol NAME --rules=-RULE\` (\`+RULE\` for a variant). A run like \`fig-8~3\` is a random variation of
that scenario, with other chances, another network and other faults.
`;

/**
 * @param {string} protocol
 * @param {string} program
 */
async function tableOf(protocol, program) {
  const { output } = await run(program, ['rules', protocol], { mode: 'capture' });
  const [scenarios, randomRuns] = [brokenScenarios(protocol), knownHarms()[protocol] ?? {}];
  const rows = [...output.matchAll(/^ {2}(\w+) \((on|off)\) {2}(.*)$/gm)].map(([, rule = '', , title = '']) => {
    const links = scenarios
      .filter(({ fix }) => fix.has(rule))
      .map(({ name }) => `[${name}](../tests/scenarios/${protocol}/${name}.txt)`);
    const harm = `harms/${protocol}/${rule}.txt`;
    const shortest = existsSync(path.join(ROOT, 'docs', harm)) ? `[schedule](${harm})` : '';
    const harmed = randomRuns[rule];
    const random = harmed ? `\`${harmed.breaks}\` in ${harmed.run}` : '';
    return `| \`${rule}\` | ${title} | ${links.join(', ')} | ${shortest} | ${random} |`;
  });
  say(`${protocol}: ${rows.length} rules`);
  return `## ${protocol}\n\n| rule | what it says | scenarios | shortest | random run |\n|---|---|---|---|---|\n${rows.join('\n')}\n`;
}

await command(async () => {
  const { values } = parseArgs({ options: { program: { type: 'string' } } });
  const program = values.program ?? (await commandLine());
  const tables = [];
  for (const protocol of protocolFolders()) tables.push(await tableOf(protocol, program));
  writeFileSync(PAPER, [HEAD, ...tables].join('\n'));
  return 0;
});
