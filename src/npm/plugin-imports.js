// Runs the wasm modules of plug-ins for the WASI program. The imports are declared in src/bin/consensus-lab/hosted.rs.

/** @param {() => WebAssembly.Memory} ownMemory  the program's */
export function pluginImports(ownMemory) {
  /** Modules, and the exports of instances. @type {Map<number, any>} */
  const table = new Map();
  let [lastIndex, lastError] = [0, ''];
  const own = (/** @type {number} */ at, /** @type {number} */ len) => Buffer.from(ownMemory().buffer, at >>> 0, len);
  /** @param {number} instance @param {number} name @param {number} len */
  const exported = (instance, name, len) => table.get(instance)[own(name, len).toString()];
  /** @param {number} instance @returns {ArrayBuffer} */
  const memoryOf = (instance) => table.get(instance).memory.buffer;
  /** @param {unknown} value */
  const keep = (value) => {
    table.set(++lastIndex, value);
    return lastIndex;
  };
  /** @param {() => number} work */
  const attempt = (work) => {
    try {
      return work();
    } catch (error) {
      lastError = error instanceof Error ? error.message : String(error);
      return -1;
    }
  };

  /** @type {Record<string, (a: number, b: number, c: number, d: number, e: number, f: number) => unknown>} */
  const imports = {
    compile: (bytes, len) => attempt(() => keep(new WebAssembly.Module(own(bytes, len)))),
    instantiate: (module) =>
      attempt(() => {
        const { exports } = new WebAssembly.Instance(table.get(module), {});
        if (!(exports['memory'] instanceof WebAssembly.Memory)) throw new Error('the module exports no memory');
        return keep(exports);
      }),
    release: (index) => table.delete(index),
    last_error: (bytes, len) => own(bytes, len).write(lastError),
    has_function: (instance, name, len) => typeof exported(instance, name, len) === 'function',
    call: (instance, name, len, args, count, result) =>
      attempt(() => {
        const value = exported(instance, name, len)(...new Int32Array(ownMemory().buffer, args >>> 0, count));
        own(result, 4).writeInt32LE(value | 0);
        return 0;
      }),
    get_global: (instance, name, len) => exported(instance, name, len).value,
    set_global: (instance, name, len, value) => {
      exported(instance, name, len).value = value;
    },
    memory_len: (instance) => memoryOf(instance).byteLength,
    read_memory: (instance, at, bytes, len) => own(bytes, len).set(new Uint8Array(memoryOf(instance), at, len)),
    write_memory: (instance, at, bytes, len) => new Uint8Array(memoryOf(instance)).set(own(bytes, len), at),
  };
  return imports;
}
