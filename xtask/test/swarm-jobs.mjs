// `npm run test:release -- jobs`: runs each job file in docs/jobs on a few seeds, and compares the merged shards with an
// unsharded search. GNU parallel and Slurm run locally, from Debian's packages. No Kubernetes cluster is available, so
// the Job's container command is run directly, once per index.
//
//   PROGRAM=/path/to/consensus-lab npm run test:release -- jobs      use an existing build

import assert from 'node:assert/strict';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { spawn } from 'node:child_process';
import { setTimeout as wait } from 'node:timers/promises';
import { commandLine } from '../build/cargo.mjs';
import { ROOT, Stop, announced, command, must, run, say } from '../shell.mjs';
import { ensureWithApt } from './browsers.mjs';

const JOBS = path.join(ROOT, 'docs', 'jobs');
/** So few runs that the whole test takes a minute. */
const SWARM_ARGS = ['--protocol', 'raft', '--transport', 'direct', '--faults', 'loss', '--seeds', '10'];
/** The number of shards in the job files. */
const PARTS = 8;
/** The required programs and their Debian packages. */
const NEEDED = {
  parallel: 'parallel',
  slurmctld: 'slurmctld',
  slurmd: 'slurmd',
  sbatch: 'slurm-client',
  munged: 'munge',
};
/** How long to wait for the node to register with the Slurm controller. */
const STARTUP_TIMEOUT_MS = 60_000;

await command(async () => {
  await install();
  const folder = mkdtempSync(path.join(os.tmpdir(), 'swarm-'));
  try {
    const env = { PATH: `${await programFolder(folder)}:/usr/sbin:${process.env['PATH']}` };
    const whole = await print(env, ['swarm', '--json', '--every-run', ...SWARM_ARGS]);
    say(`Unsharded: ${whole.trimEnd().split('\n').at(-1)}`);
    for (const [name, job] of Object.entries({ 'GNU parallel': byParallel, Slurm: bySlurm, Kubernetes: byIndex })) {
      const parts = path.join(folder, name.replace(' ', ''));
      mkdirSync(parts);
      await announced(name, () => job(parts, env));
      assert.equal(await merged(env, parts), whole, `${name}: the merged shards differ from the unsharded search`);
      say(`${name}: ${PARTS} shards give the same result`);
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
  return print(env, ['swarm', '--json', '--every-run', '--merge', ...files]);
}

/** @param {string} folder @param {Record<string, string>} env */
async function byParallel(folder, env) {
  const options = { mode: /** @type {const} */ ('capture'), env: { ...env, PARTS: String(PARTS) } };
  await must('GNU parallel', 'sh', [path.join(JOBS, 'parallel.sh'), folder, ...SWARM_ARGS], options);
}

/**
 * Runs the container's command, with a folder in place of the volume.
 * @param {string} folder
 * @param {Record<string, string>} env
 */
async function byIndex(folder, env) {
  const [, words = ''] = /^\s*command: (\[.*\])$/m.exec(readFileSync(path.join(JOBS, 'swarm.yaml'), 'utf8')) ?? [];
  const [shell = 'sh', ...args] = /** @type {string[]} */ (JSON.parse(words));
  const small = args.map((arg) =>
    arg.replace('--json', ['--json', ...SWARM_ARGS].join(' ')).replace('/swarm/', `${folder}/`),
  );
  for (let index = 0; index < PARTS; index += 1)
    await must('A pod', shell, small, { mode: 'capture', env: { ...env, JOB_COMPLETION_INDEX: String(index) } });
  // Kubernetes counts from 0, and `merged` expects file names from 1.
  for (let index = PARTS; index > 0; index -= 1)
    await must('mv', 'mv', [path.join(folder, `${index - 1}.json`), path.join(folder, `${index}.json`)]);
}

/**
 * Runs the job on a temporary local Slurm cluster of one controller and one node.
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
    const until = Date.now() + STARTUP_TIMEOUT_MS;
    while (!(await isReady())) {
      if (Date.now() > until) throw new Stop(`Slurm failed to start.\n${logOf(home)}`);
      await wait(500);
    }
    const job = ['--wait', '--output=/dev/null', path.join(JOBS, 'swarm.slurm'), folder, ...SWARM_ARGS];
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
 * Checks that a truncated shard is rejected, and that rerunning it restores the full result.
 * @param {string} folder
 * @param {Record<string, string>} env
 * @param {string} whole
 */
async function killed(folder, env, whole) {
  const file = path.join(folder, '3.json');
  writeFileSync(file, readFileSync(file).subarray(0, -40));
  const refused = await run('consensus-lab', ['swarm', '--merge', file], { mode: 'capture', env });
  assert.match(refused.output, /is truncated: .* Run this shard again/);
  writeFileSync(file, await print(env, ['swarm', '--json', '--shard', `3/${PARTS}`, ...SWARM_ARGS]));
  assert.equal(await merged(env, folder), whole);
  say('A truncated shard is rejected, and rerunning it gives the same result');
}

/** Creates a folder for PATH that contains `consensus-lab`. @param {string} folder */
async function programFolder(folder) {
  const program = process.env['PROGRAM'] || (await commandLine());
  const bin = path.join(folder, 'bin');
  mkdirSync(bin);
  symlinkSync(program, path.join(bin, 'consensus-lab'));
  return bin;
}

async function install() {
  const places = ['/usr/bin', '/usr/sbin'];
  const isInstalled = () =>
    Object.keys(NEEDED).every((name) => places.some((place) => existsSync(path.join(place, name))));
  const packages = Object.values(NEEDED);
  if (await ensureWithApt({ title: 'GNU parallel and Slurm', alternatives: [packages], isInstalled })) return;
  throw new Stop(`Some programs are missing: sudo apt-get install ${packages.join(' ')}`);
}
