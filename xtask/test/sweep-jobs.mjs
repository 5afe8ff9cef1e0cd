// `npm run test:sweep`: the job files of docs/jobs, each run for real at small size. A sweep in one piece says what the
// parts must come to. GNU parallel and Slurm are Debian's, on this machine; of the Job of Kubernetes the command of its
// container is run, once an index, since a cluster is nobody's to have here.
//
//   PROGRAM=/path/to/consensus-lab npm run test:sweep      with a program that is there already

import assert from 'node:assert/strict';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { spawn } from 'node:child_process';
import { setTimeout as wait } from 'node:timers/promises';
import { targetFolder } from '../build/index.mjs';
import { ROOT, Stop, announced, command, must, run, say } from '../shell.mjs';

const JOBS = path.join(ROOT, 'docs', 'jobs');
/** So few runs that all of it takes a minute. */
const WISHES = ['--protocol', 'raft', '--transport', 'direct', '--weather', 'loss', '--seeds', '10'];
/** The files are written for so many parts. */
const PARTS = 8;
/** The programs, and the packages of Debian that have them. */
const NEEDED = {
  parallel: 'parallel',
  slurmctld: 'slurmctld',
  slurmd: 'slurmd',
  sbatch: 'slurm-client',
  munged: 'munge',
};
/** So long a controller may take to know its node. */
const PATIENCE_MS = 60_000;

await command(async () => {
  await install();
  const folder = mkdtempSync(path.join(os.tmpdir(), 'sweep-'));
  try {
    const env = { PATH: `${await programFolder(folder)}:/usr/sbin:${process.env['PATH']}` };
    const whole = await print(env, ['sweep', '--json', ...WISHES]);
    say(`In one piece: ${whole.trimEnd().split('\n').at(-1)}`);
    for (const [name, job] of Object.entries({ 'GNU parallel': byParallel, Slurm: bySlurm, Kubernetes: byIndex })) {
      const parts = path.join(folder, name.replace(' ', ''));
      mkdirSync(parts);
      await announced(name, () => job(parts, env));
      assert.equal(await merged(env, parts), whole, `${name}: the parts are not the whole`);
      say(`${name}: ${PARTS} parts come to the same`);
    }
    await killed(path.join(folder, 'GNUparallel'), env, whole);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});

/** @param {Record<string, string>} env @param {string[]} args @returns {Promise<string>} */
async function print(env, args) {
  const { status, output } = await run('consensus-lab', args, { mode: 'quiet', env });
  if (status > 1) throw new Stop(`consensus-lab ${args.join(' ')} ended with ${status}.`);
  return output;
}

/** @param {Record<string, string>} env @param {string} folder */
function merged(env, folder) {
  const files = Array.from({ length: PARTS }, (_, index) => path.join(folder, `${index + 1}.json`));
  return print(env, ['merge', '--json', ...files]);
}

/** @param {string} folder @param {Record<string, string>} env */
async function byParallel(folder, env) {
  const options = { mode: /** @type {const} */ ('capture'), env: { ...env, PARTS: String(PARTS) } };
  await must('GNU parallel', 'sh', [path.join(JOBS, 'parallel.sh'), folder, ...WISHES], options);
}

/**
 * The container's own command, with a folder in the volume's place.
 * @param {string} folder
 * @param {Record<string, string>} env
 */
async function byIndex(folder, env) {
  const [, words = ''] = /^\s*command: (\[.*\])$/m.exec(readFileSync(path.join(JOBS, 'sweep.yaml'), 'utf8')) ?? [];
  const [shell = 'sh', ...args] = /** @type {string[]} */ (JSON.parse(words));
  const small = args.map((arg) =>
    arg.replace('--json', ['--json', ...WISHES].join(' ')).replace('/sweep/', `${folder}/`),
  );
  for (let index = 0; index < PARTS; index += 1)
    await must('A pod', shell, small, { mode: 'capture', env: { ...env, JOB_COMPLETION_INDEX: String(index) } });
  // Indices begin with 0; what the files are called does not matter.
  for (let index = PARTS; index > 0; index -= 1)
    await must('mv', 'mv', [path.join(folder, `${index - 1}.json`), path.join(folder, `${index}.json`)]);
}

/**
 * A controller and a node of Slurm's on this machine, until the job has ended.
 * @param {string} folder
 * @param {Record<string, string>} env
 */
async function bySlurm(folder, env) {
  const home = path.join(folder, 'slurm');
  mkdirSync(home);
  const file = path.join(home, 'slurm.conf');
  writeFileSync(file, slurmConf(home));
  const all = { ...env, SLURM_CONF: file };
  const key = path.join(home, 'munge.key');
  writeFileSync(key, 'a key that guards nothing but this test'.padEnd(64, '.'), { mode: 0o400 });
  const socket = path.join(home, 'munge');
  const munge = ['--foreground', '--force', `--key-file=${key}`, `--socket=${socket}`, `--log-file=${home}/munge.log`];
  const daemons = [
    start('munged', [...munge, `--pid-file=${home}/munge.pid`, `--seed-file=${home}/munge.seed`], all),
    start('slurmctld', ['-D'], all),
    start('slurmd', ['-D', '-N', 'here'], all),
  ];
  try {
    const isReady = async () =>
      /idle/.test((await run('sinfo', ['-h', '-o', '%T'], { mode: 'capture', env: all })).output);
    const until = Date.now() + PATIENCE_MS;
    while (!(await isReady())) {
      if (Date.now() > until) throw new Stop(`Slurm does not come up on this machine.\n${logOf(home)}`);
      await wait(500);
    }
    const job = ['--wait', '--output=/dev/null', path.join(JOBS, 'sweep.slurm'), folder, ...WISHES];
    await must('sbatch', 'sbatch', job, { mode: 'capture', env: all });
  } finally {
    for (const daemon of daemons.toReversed()) daemon.kill();
    await Promise.all(
      daemons.map((daemon) => daemon.exitCode ?? new Promise((resolve) => daemon.on('close', resolve))),
    );
  }
}

/** @param {string} program @param {string[]} args @param {Record<string, string>} env */
function start(program, args, env) {
  return spawn(program, args, { env: { ...process.env, ...env }, stdio: 'ignore' });
}

/** @param {string} home */
function logOf(home) {
  const logs = ['slurmctld.log', 'slurmd.log', 'munge.log'].map((name) => path.join(home, name)).filter(existsSync);
  return logs.map((file) => readFileSync(file, 'utf8').slice(-1500)).join('\n');
}

/** @param {string} home */
function slurmConf(home) {
  return `ClusterName=test
SlurmctldHost=${os.hostname()}(127.0.0.1)
SlurmUser=${os.userInfo().username}
AuthType=auth/munge
AuthInfo=socket=${home}/munge
CredType=cred/munge
SlurmctldPort=16817
SlurmdPort=16818
StateSaveLocation=${home}/state
SlurmdSpoolDir=${home}/spool
SlurmctldPidFile=${home}/slurmctld.pid
SlurmdPidFile=${home}/slurmd.pid
SlurmctldLogFile=${home}/slurmctld.log
SlurmdLogFile=${home}/slurmd.log
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
SwitchType=switch/none
MpiDefault=none
ReturnToService=2
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
NodeName=here NodeHostname=${os.hostname()} NodeAddr=127.0.0.1 CPUs=${os.availableParallelism()} State=UNKNOWN
PartitionName=all Nodes=here Default=YES MaxTime=INFINITE State=UP
`;
}

/**
 * A part that was cut off is refused, and comes to the same when it is run again.
 * @param {string} folder
 * @param {Record<string, string>} env
 * @param {string} whole
 */
async function killed(folder, env, whole) {
  const file = path.join(folder, '3.json');
  writeFileSync(file, readFileSync(file).subarray(0, -40));
  const refused = await run('consensus-lab', ['merge', file], { mode: 'capture', env });
  assert.match(refused.output, /cut off\. Run it again/);
  writeFileSync(file, await print(env, ['sweep', '--json', '--shard', `3/${PARTS}`, ...WISHES]));
  assert.equal(await merged(env, folder), whole);
  say('A part that was cut off is refused, and comes to the same when it is run again');
}

/** A folder with the program under its name. @param {string} folder */
async function programFolder(folder) {
  const given = process.env['PROGRAM'];
  if (!given) await must('Building the command line', 'cargo', ['build', '--release', '--features', 'cli']);
  const bin = path.join(folder, 'bin');
  mkdirSync(bin);
  symlinkSync(given ?? path.join(await targetFolder(), 'release', 'consensus-lab'), path.join(bin, 'consensus-lab'));
  return bin;
}

async function install() {
  const places = ['/usr/bin', '/usr/sbin'];
  const missing = Object.entries(NEEDED).filter(
    ([name]) => !places.some((place) => existsSync(path.join(place, name))),
  );
  if (missing.length === 0) return;
  const packages = missing.map(([, name]) => name);
  if (process.getuid?.() !== 0) throw new Stop(`Some programs are missing: sudo apt-get install ${packages.join(' ')}`);
  const options = { mode: /** @type {const} */ ('capture'), env: { DEBIAN_FRONTEND: 'noninteractive' } };
  await announced(`Installing ${packages.join(', ')}`, async () => {
    await must('apt-get update', 'apt-get', ['update'], options);
    await must('apt-get install', 'apt-get', ['install', '--yes', '--no-install-recommends', ...packages], options);
  });
}
