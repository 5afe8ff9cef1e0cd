// The one way in which the npm program writes a file: beside it, and then under its name. A full disk or a signal therefore
// leaves the earlier file or none. src/host/whole_file.rs does the same in the native program.

import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';

/** Each of these stands for a descriptor that is open already, whatever that leads to. */
const DESCRIPTOR = /^\/(dev\/std(out|err)|(dev|proc\/\w+)\/fd\/\d+)$/;

/**
 * Writes a file whole, or not at all. One that exists keeps its permissions, and a symbolic link to it stays. A device, a
 * pipe or an open descriptor gets the bytes appended.
 * @param {string} file
 * @param {Uint8Array | string} bytes
 * @param {{isNew?: boolean}} [options] - `isNew`: fail with EEXIST if the name is taken
 */
export function writeWhole(file, bytes, { isNew = false } = {}) {
  if (isNew && fs.lstatSync(file, { throwIfNoEntry: false }))
    throw Object.assign(new Error(`EEXIST: ${file} exists`), { code: 'EEXIST', syscall: 'link' });
  // This also fails if the links form a loop.
  const old = fs.statSync(file, { throwIfNoEntry: false });
  const target = followed(file);
  if (DESCRIPTOR.test(target) || (old && !old.isFile())) return fs.appendFileSync(file, bytes);
  const temporary = beside(target, `.consensus-lab-${randomBytes(8).toString('hex')}.tmp`);
  try {
    fs.writeFileSync(temporary, bytes, { flag: 'wx', mode: old ? 0o600 : 0o666, flush: true });
    if (old) {
      // Only root can keep another user's ownership, and some file systems have neither owners nor permissions.
      if (!succeeds(() => fs.chownSync(temporary, old.uid, old.gid)))
        succeeds(() => fs.chownSync(temporary, -1, old.gid));
      succeeds(() => fs.chmodSync(temporary, old.mode));
    }
    if (isNew) addName(temporary, target);
    else fs.renameSync(temporary, target);
  } finally {
    fs.rmSync(temporary, { force: true });
  }
}

/**
 * Unlike a rename, a link fails if another process has taken the name. Some file systems have no links.
 * @param {string} temporary @param {string} target
 */
function addName(temporary, target) {
  try {
    fs.linkSync(temporary, target);
  } catch (error) {
    if (fs.existsSync(target)) throw error;
    fs.renameSync(temporary, target);
  }
}

/** The path at the end of a chain of symbolic links, which need not exist. @param {string} file @returns {string} */
function followed(file) {
  if (DESCRIPTOR.test(file) || !fs.lstatSync(file, { throwIfNoEntry: false })?.isSymbolicLink()) return file;
  const next = fs.readlinkSync(file);
  return followed(path.isAbsolute(next) ? next : beside(file, next));
}

/** `path.join` would resolve a `..` without regard to links. @param {string} file @param {string} name */
const beside = (file, name) => `${path.dirname(file)}/${name}`;

/** @param {() => void} call */
function succeeds(call) {
  try {
    call();
    return true;
  } catch {
    return false;
  }
}
