#!/usr/bin/env node
// `npx consensus-lab`. `serve`, `copy` and `compress` are JavaScript; the other commands are the Rust program, for WASI.

import { UsageError } from './usage-error.js';

const args = process.argv.slice(2);
const isHelp = args.includes('--help') || args.includes('-h');

try {
  if (args[0] === 'serve' && !isHelp) {
    const { serveLab } = await import('./serve.js');
    await serveLab(args.slice(1));
  } else if (args[0] === 'copy') {
    const { copyIntoSite } = await import('./copy.js');
    await copyIntoSite(args.slice(1), isHelp);
  } else if (args[0] === 'compress') {
    const { compressFolder } = await import('./compress.js');
    await compressFolder(args.slice(1), isHelp);
  } else if (args[0] === '--print-bundle' && args[1]) {
    // For src/cli/bundler.rs.
    const { bundle } = await import('./bundle.js');
    process.stdout.write(await bundle(args[1], args[2] === '--trust'));
  } else {
    const { runProgram } = await import('./program.js');
    process.exitCode = await runProgram(args[0] === 'serve' ? ['serve', '--help'] : args);
  }
} catch (error) {
  if (!(error instanceof UsageError)) throw error;
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 2;
}
