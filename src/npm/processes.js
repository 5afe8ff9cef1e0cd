// Runs other programs for the WASI program. The imports are declared in src/host/process.rs.

import { spawnSync } from 'node:child_process';

const OUTPUT_BYTES_MAX = 64 << 20;

/**
 * @param {{name: string, args: string[], env: [string, string][], isInteractive: boolean}} program
 * @returns {{Ok: string} | {Err: string}}
 */
function run({ name, args, env, isInteractive }) {
  const { error, status, stdout, stderr } = spawnSync(name, args, {
    env: { ...process.env, ...Object.fromEntries(env) },
    stdio: isInteractive ? 'inherit' : ['ignore', 'pipe', 'pipe'],
    encoding: 'utf8',
    maxBuffer: OUTPUT_BYTES_MAX,
  });
  if (error) return { Err: 'code' in error && error.code === 'ENOENT' ? 'it was not found' : error.message };
  return isInteractive || status === 0 ? { Ok: stdout ?? '' } : { Err: stderr.trim() || 'it was stopped' };
}

/** @param {() => WebAssembly.Memory} memory */
export function processImports(memory) {
  let result = Buffer.alloc(0);
  /** @param {number} at @param {number} len */
  const bytes = (at, len) => Buffer.from(memory().buffer, at >>> 0, len);
  return {
    /** @param {number} at @param {number} len */
    run_program(at, len) {
      result = Buffer.from(JSON.stringify(run(JSON.parse(bytes(at, len).toString()))));
      return result.length;
    },
    /** @param {number} at @param {number} len */
    copy_result: (at, len) => result.copy(bytes(at, len)),
  };
}
