// The WASI preview 1 calls that the command-line program makes, implemented on node:fs.
//
// This is not a sandbox: paths go to the operating system as the user typed them, so `..` and symbolic links mean what
// they mean to the native program. ARCHITECTURE.md explains why node:wasi is not used.
// Struct layouts and constants: https://github.com/WebAssembly/WASI, legacy/preview1/docs.md.

import { randomFillSync } from 'node:crypto';
import fs from 'node:fs';
import { isatty } from 'node:tty';
import { writeWhole } from './whole-file.js';

/** The one preopened directory, `/`. The C library resolves every path against it. */
const ROOT_FD = 3;
/** The virtual directory in `/` that stands for the working directory; see src/host/system.rs. */
const CWD = '<cwd>';

/** @type {Record<string, number> & Record<'EIO' | 'ENOSYS', number>} */
const ERRNO = {
  EACCES: 2,
  EBADF: 8,
  EBUSY: 10,
  EDQUOT: 19,
  EEXIST: 20,
  EFBIG: 22,
  EINVAL: 28,
  EIO: 29,
  EISDIR: 31,
  ELOOP: 32,
  EMFILE: 33,
  ENAMETOOLONG: 37,
  ENOENT: 44,
  ENOSPC: 51,
  ENOSYS: 52,
  ENOTDIR: 54,
  ENXIO: 60,
  EPERM: 63,
  EPIPE: 64,
  EROFS: 69,
};
const FILETYPE = { unknown: 0, terminal: 2, directory: 3, file: 4, symlink: 7 };
const OFLAGS = { create: 1, directory: 2, exclusive: 4, truncate: 8 };
const CLOCK_REALTIME = 0;
const FDFLAGS_APPEND = 1;
const LOOKUP_FOLLOW = 1;
const RIGHTS = { read: 1n << 1n, write: 1n << 6n, all: (1n << 30n) - 1n };
const DIRENT_BYTES = 24;
/** How long to wait before a non-blocking pipe is tried again. */
const RETRY_MS = 2;

/** Thrown through the program's stack when it exits. */
export class Exit extends Error {
  /** @param {number} status */
  constructor(status) {
    super(`exit status ${status}`);
    this.status = status;
  }
}

/** @typedef {{path: Buffer, names: Buffer[]}} Directory */

/** Each snake_case method is the WASI call of that name. It throws a system error or succeeds. */
export class WasiHost {
  #args;
  #environment;
  #memory = new WebAssembly.Memory({ initial: 0 });
  /**
   * By WASI descriptor: Node's descriptor of a file, or a directory with its entries.
   * @type {Map<number, number | Directory>}
   */
  #open = new Map([0, 1, 2].map((fd) => [fd, fd]));
  #nextFd = ROOT_FD + 1;
  /** Whether the program has read something that cannot be read again, such as a pipe. */
  hasReadStream = false;
  /** By descriptor: what takes its output in place of the file. @type {Map<number, (bytes: Uint8Array) => void>} */
  writers = new Map();

  /** @param {string[]} args @param {NodeJS.ProcessEnv} environment */
  constructor(args, environment) {
    this.#args = args.map(cString);
    this.#environment = Object.entries(environment).map(([name, value]) => cString(`${name}=${value}`));
  }

  /**
   * The functions that the module imports. Those not implemented here fail with ENOSYS.
   * @param {WebAssembly.Module} module
   */
  importsFor(module) {
    const calls = WebAssembly.Module.imports(module).map(({ name }) => {
      const method = Reflect.get(this, name);
      return [name, typeof method === 'function' ? returningErrno(method.bind(this)) : () => ERRNO.ENOSYS];
    });
    return Object.fromEntries(calls);
  }

  /** Runs the program. Throws `Exit` unless its status is 0. @param {WebAssembly.Instance} instance */
  start({ exports }) {
    this.#memory = /** @type {WebAssembly.Memory} */ (exports['memory']);
    /** @type {() => void} */ (exports['_start'])();
  }

  /**
   * Whether two paths, as the user typed them, lead to the same existing file.
   * @param {number} one @param {number} oneLength @param {number} other @param {number} otherLength
   */
  isSameFile(one, oneLength, other, otherLength) {
    try {
      return identityOf(this.#bytes(one, oneLength)) === identityOf(this.#bytes(other, otherLength));
    } catch (error) {
      if (codeOf(error) === undefined) throw error;
      return false;
    }
  }

  /**
   * Writes the file at a path as the user typed it. Returns an error number, like a WASI call.
   * @param {number} path @param {number} pathLength @param {number} bytes @param {number} length @param {number} isNew
   */
  writeWhole(path, pathLength, bytes, length, isNew) {
    const file = this.#bytes(path, pathLength).toString();
    return returningErrno(() => writeWhole(file, this.#bytes(bytes, length), { isNew: isNew !== 0 }))();
  }

  /** @param {number} status */
  proc_exit(status) {
    throw new Exit(status);
  }

  /** @param {number} countOut @param {number} sizeOut */
  args_sizes_get(countOut, sizeOut) {
    this.#writeSizes(this.#args, countOut, sizeOut);
  }

  /** @param {number} pointersOut @param {number} textOut */
  args_get(pointersOut, textOut) {
    this.#writeStrings(this.#args, pointersOut, textOut);
  }

  /** @param {number} countOut @param {number} sizeOut */
  environ_sizes_get(countOut, sizeOut) {
    this.#writeSizes(this.#environment, countOut, sizeOut);
  }

  /** @param {number} pointersOut @param {number} textOut */
  environ_get(pointersOut, textOut) {
    this.#writeStrings(this.#environment, pointersOut, textOut);
  }

  /** @param {number} out @param {number} length */
  random_get(out, length) {
    randomFillSync(this.#bytes(out, length));
  }

  /** @param {number} clock @param {bigint} _precision @param {number} out */
  clock_time_get(clock, _precision, out) {
    const nanoseconds = clock === CLOCK_REALTIME ? BigInt(Date.now()) * 1_000_000n : process.hrtime.bigint();
    this.#bytes(out, 8).writeBigUInt64LE(nanoseconds);
  }

  /** @param {number} fd @param {number} out */
  fd_prestat_get(fd, out) {
    if (fd !== ROOT_FD) throw systemError('EBADF');
    this.#bytes(out, 8).fill(0).writeUInt32LE('/'.length, 4);
  }

  /** @param {number} _fd @param {number} out @param {number} length */
  fd_prestat_dir_name(_fd, out, length) {
    this.#bytes(out, length).write('/');
  }

  /**
   * The C library asks this for the rights that it may request in `path_open`.
   * @param {number} fd @param {number} out
   */
  fd_fdstat_get(fd, out) {
    const isDirectory = fd === ROOT_FD || typeof this.#entry(fd) !== 'number';
    const fdstat = this.#bytes(out, 24).fill(0);
    fdstat.writeUInt8(isDirectory ? FILETYPE.directory : FILETYPE.unknown, 0);
    fdstat.writeBigUInt64LE(RIGHTS.all, 8);
    fdstat.writeBigUInt64LE(RIGHTS.all, 16);
    // The C library takes a character device that cannot seek for a terminal.
    if (fd < ROOT_FD && isatty(fd)) {
      fdstat.writeUInt8(FILETYPE.terminal, 0);
      fdstat.writeBigUInt64LE(RIGHTS.read | RIGHTS.write, 8);
    }
  }

  /**
   * @param {number} base @param {number} _lookup @param {number} path @param {number} length @param {number} oflags
   * @param {bigint} rights @param {bigint} _inherited @param {number} fdflags @param {number} fdOut
   */
  path_open(base, _lookup, path, length, oflags, rights, _inherited, fdflags, fdOut) {
    const name = this.#path(base, path, length);
    const entry =
      oflags & OFLAGS.directory
        ? { path: name, names: fs.readdirSync(name, { encoding: 'buffer' }) }
        : fs.openSync(name, openFlags(oflags, rights, fdflags));
    this.#open.set(this.#nextFd, entry);
    this.#writeU32(fdOut, this.#nextFd++);
  }

  /** @param {number} base @param {number} path @param {number} length */
  path_create_directory(base, path, length) {
    fs.mkdirSync(this.#path(base, path, length));
  }

  /** @param {number} base @param {number} lookup @param {number} path @param {number} length @param {number} out */
  path_filestat_get(base, lookup, path, length, out) {
    const stat = lookup & LOOKUP_FOLLOW ? fs.statSync : fs.lstatSync;
    this.#writeStats(stat(this.#path(base, path, length)), out);
  }

  /** @param {number} fd @param {number} out */
  fd_filestat_get(fd, out) {
    this.#writeStats(fs.fstatSync(this.#file(fd)), out);
  }

  /** @param {number} fd @param {number} vectors @param {number} count @param {number} sizeOut */
  fd_read(fd, vectors, count, sizeOut) {
    const buffer = this.#firstBuffer(vectors, count);
    this.hasReadStream ||= fd === 0 || !fs.fstatSync(this.#file(fd)).isFile();
    const size = blocking(() => fs.readSync(this.#file(fd), buffer));
    this.#writeU32(sizeOut, size);
  }

  /** @param {number} fd @param {number} vectors @param {number} count @param {number} sizeOut */
  fd_write(fd, vectors, count, sizeOut) {
    const buffer = this.#firstBuffer(vectors, count);
    const writer = this.writers.get(fd);
    // A copy, because the buffer is a view of the program's whole memory.
    writer?.(new Uint8Array(buffer));
    const size = writer ? buffer.length : blocking(() => fs.writeSync(this.#file(fd), buffer));
    this.#writeU32(sizeOut, size);
  }

  /**
   * Fills the buffer from entry number `cookie` on. The last entry may be cut off; the caller then asks again.
   * @param {number} fd @param {number} out @param {number} length @param {bigint} cookie @param {number} sizeOut
   */
  fd_readdir(fd, out, length, cookie, sizeOut) {
    const { names } = this.#directory(fd);
    const buffer = this.#bytes(out, length);
    let [size, next] = [0, cookie];
    for (const name of names.slice(Number(cookie))) {
      if (size === length) break;
      next += 1n;
      const dirent = Buffer.alloc(DIRENT_BYTES);
      dirent.writeBigUInt64LE(next, 0);
      // Any inode number will do except 0, which the C library would look up.
      dirent.writeBigUInt64LE(next, 8);
      dirent.writeUInt32LE(name.length, 16);
      size += Buffer.concat([dirent, name]).copy(buffer, size);
    }
    this.#writeU32(sizeOut, size);
  }

  /** @param {number} fd */
  fd_close(fd) {
    const entry = this.#entry(fd);
    this.#open.delete(fd);
    if (typeof entry === 'number') fs.closeSync(entry);
  }

  /** @param {number} fd */
  #entry(fd) {
    const entry = this.#open.get(fd);
    if (entry === undefined) throw systemError('EBADF');
    return entry;
  }

  /** @param {number} fd */
  #file(fd) {
    const entry = this.#entry(fd);
    if (typeof entry !== 'number') throw systemError('EISDIR');
    return entry;
  }

  /** @param {number} fd */
  #directory(fd) {
    const entry = this.#entry(fd);
    if (typeof entry === 'number') throw systemError('ENOTDIR');
    return entry;
  }

  /**
   * The path as the program named it, before the C library made it relative to `/`.
   * @param {number} base - `/`, or a directory that is being listed
   * @param {number} at @param {number} length
   */
  #path(base, at, length) {
    if (base !== ROOT_FD) return Buffer.concat([this.#directory(base).path, Buffer.from('/'), this.#bytes(at, length)]);
    // Latin-1 keeps the bytes of names that are not UTF-8.
    const path = this.#bytes(at, length).toString('latin1');
    if (path === CWD) return Buffer.from('.');
    return Buffer.from(path.startsWith(`${CWD}/`) ? path.slice(CWD.length + 1) : `/${path}`, 'latin1');
  }

  /** A view of the program's memory, valid until that grows. @param {number} at @param {number} length */
  #bytes(at, length) {
    // Addresses above 2 GiB arrive as negative numbers.
    return Buffer.from(this.#memory.buffer, at >>> 0, length >>> 0);
  }

  /**
   * The first non-empty buffer of an iovec array: reads and writes may be short.
   * @param {number} at @param {number} count
   */
  #firstBuffer(at, count) {
    const vectors = this.#bytes(at, count * 8);
    for (let offset = 0; offset < vectors.length; offset += 8) {
      const length = vectors.readUInt32LE(offset + 4);
      if (length > 0) return this.#bytes(vectors.readUInt32LE(offset), length);
    }
    return Buffer.alloc(0);
  }

  /** @param {number} out @param {number} value */
  #writeU32(out, value) {
    this.#bytes(out, 4).writeUInt32LE(value >>> 0);
  }

  /** @param {Buffer[]} strings @param {number} countOut @param {number} sizeOut */
  #writeSizes(strings, countOut, sizeOut) {
    this.#writeU32(countOut, strings.length);
    this.#writeU32(sizeOut, Buffer.concat(strings).length);
  }

  /** @param {Buffer[]} strings @param {number} pointersOut @param {number} textOut */
  #writeStrings(strings, pointersOut, textOut) {
    let at = textOut;
    for (const [index, string] of strings.entries()) {
      this.#writeU32(pointersOut + index * 4, at);
      at += string.copy(this.#bytes(at, string.length));
    }
  }

  /** Writes type and size; the program reads no other field. @param {fs.Stats} stats @param {number} out */
  #writeStats(stats, out) {
    const filestat = this.#bytes(out, 64).fill(0);
    filestat.writeUInt8(filetypeOf(stats), 16);
    filestat.writeBigUInt64LE(BigInt(stats.size), 32);
  }
}

/** @param {string} text */
function cString(text) {
  return Buffer.from(`${text}\0`);
}

/** @param {string} code */
function systemError(code) {
  return Object.assign(new Error(code), { code, syscall: 'wasi' });
}

/** @param {unknown} error @returns {string | undefined} its code, like `ENOENT`, if it is a system error */
function codeOf(error) {
  return error instanceof Error && 'syscall' in error && 'code' in error ? String(error.code) : undefined;
}

/**
 * Turns the system errors that a call throws into WASI error numbers.
 * @param {(...args: unknown[]) => void} call
 * @returns {(...args: unknown[]) => number}
 */
function returningErrno(call) {
  return (...args) => {
    try {
      call(...args);
      return 0;
    } catch (error) {
      const code = codeOf(error);
      if (code === undefined) throw error;
      return ERRNO[code] ?? ERRNO.EIO;
    }
  };
}

/**
 * Repeats a read or write until it no longer fails with EAGAIN: a Node.js parent may have made a shared pipe
 * non-blocking.
 * @param {() => number} transfer
 * @returns {number} the number of bytes transferred
 */
function blocking(transfer) {
  for (;;) {
    try {
      return transfer();
    } catch (error) {
      // Windows reports the end of a pipe as an error.
      if (codeOf(error) === 'EOF') return 0;
      if (codeOf(error) !== 'EAGAIN') throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_MS);
    }
  }
}

/** @param {number} oflags @param {bigint} rights @param {number} fdflags */
function openFlags(oflags, rights, fdflags) {
  const { O_RDONLY, O_WRONLY, O_RDWR, O_CREAT, O_EXCL, O_TRUNC, O_APPEND } = fs.constants;
  let flags = O_RDONLY;
  if (rights & RIGHTS.write) flags = rights & RIGHTS.read ? O_RDWR : O_WRONLY;
  if (oflags & OFLAGS.create) flags |= O_CREAT;
  if (oflags & OFLAGS.exclusive) flags |= O_EXCL;
  if (oflags & OFLAGS.truncate) flags |= O_TRUNC;
  if (fdflags & FDFLAGS_APPEND) flags |= O_APPEND;
  return flags;
}

/** @param {Buffer} file */
function identityOf(file) {
  const { dev, ino } = fs.statSync(file, { bigint: true });
  // Some network drives have no inode numbers.
  return ino === 0n ? fs.realpathSync(file) : `${dev}:${ino}`;
}

/** @param {fs.Stats} stats */
function filetypeOf(stats) {
  if (stats.isDirectory()) return FILETYPE.directory;
  if (stats.isSymbolicLink()) return FILETYPE.symlink;
  return stats.isFile() ? FILETYPE.file : FILETYPE.unknown;
}
