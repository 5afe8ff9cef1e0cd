// Writes the types, bounds and generics of rustdoc's JSON as Rust source that compiles outside the crate.

/**
 * A node of rustdoc's JSON. The format is unstable and has no published types for JavaScript.
 * @typedef {any} Json
 */

/** A type that code outside the crate cannot name, such as a public struct of a private module. */
export class Unnameable extends Error {}

const PRELUDE = new Set(
  [
    'option::Option result::Result vec::Vec string::String boxed::Box clone::Clone marker::Copy marker::Send',
    'marker::Sync marker::Sized default::Default cmp::Eq cmp::PartialEq cmp::Ord cmp::PartialOrd convert::From',
    'convert::Into iter::Iterator iter::IntoIterator ops::Fn ops::FnMut ops::FnOnce',
  ].flatMap((line) => line.split(' ')),
);

/**
 * The public path of another crate's item. rustdoc gives the place of definition, which is often a private module.
 * @param {string[]} defined
 */
function foreignPath([crate = '', ...rest]) {
  const name = rest.at(-1);
  const module = rest[0] === 'sync' && rest[1] === 'atomic' ? 'sync::atomic' : rest[0];
  const path = rest.length === 1 ? `${name}` : `${module}::${name}`;
  if (['std', 'core', 'alloc'].includes(crate)) return PRELUDE.has(path) ? `${name}` : `std::${path}`;
  if (crate === 'serde' || crate === 'serde_core') return `serde::${path}`;
  throw new Unnameable(`${crate}::${path}`);
}

/** Writes types as they are seen from one `impl` block or trait. */
export class TypeWriter {
  /**
   * @param {(id: number) => string | string[] | undefined} pathOf  the public path of one of our items, or the
   *   segments of a foreign one
   * @param {string} self  what `Self` stands for
   */
  constructor(pathOf, self = 'Self') {
    this.pathOf = pathOf;
    this.self = self;
  }

  /** @param {string} self */
  within(self) {
    return new TypeWriter(this.pathOf, self);
  }

  /** @param {Json} path @returns {string} */
  path({ id, path, args }) {
    const found = this.pathOf(id);
    if (found === undefined) throw new Unnameable(path);
    return (typeof found === 'string' ? found : foreignPath(found)) + this.#arguments(args);
  }

  /** @param {Json} type @returns {string} */
  type(type) {
    const [kind, inner] = /** @type {[string, Json]} */ (Object.entries(type)[0]);
    switch (kind) {
      case 'resolved_path':
        return this.path(inner);
      case 'generic':
        return inner === 'Self' ? this.self : inner;
      case 'primitive':
        return inner === 'never' ? '!' : inner;
      case 'tuple':
        return `(${this.#types(inner)}${inner.length === 1 ? ',' : ''})`;
      case 'slice':
        return `[${this.type(inner)}]`;
      case 'array':
        return `[${this.type(inner.type)}; ${inner.len}]`;
      case 'borrowed_ref': {
        const target = this.type(inner.type);
        const prefix = `&${inner.lifetime ? `${inner.lifetime} ` : ''}${inner.is_mutable ? 'mut ' : ''}`;
        return prefix + (/^(dyn|impl) /.test(target) ? `(${target})` : target);
      }
      case 'impl_trait':
        return `impl ${this.bounds(inner)}`;
      case 'dyn_trait': {
        const traits = inner.traits.map((/** @type {Json} */ one) => this.#bound({ trait_bound: one }));
        return `dyn ${[...traits, ...(inner.lifetime ? [inner.lifetime] : [])].join(' + ')}`;
      }
      case 'function_pointer': {
        const inputs = inner.sig.inputs.map((/** @type {Json} */ [, input]) => input);
        return `${this.#binder(inner.generic_params)}fn${this.#signature(inputs, inner.sig.output)}`;
      }
      case 'qualified_path': {
        const [self, name] = [this.type(inner.self_type), inner.name + this.#arguments(inner.args)];
        return inner.trait?.path ? `<${self} as ${this.path(inner.trait)}>::${name}` : `${self}::${name}`;
      }
      default:
        throw new Error(`rustdoc has a kind of type that ${import.meta.url} does not know: ${kind}`);
    }
  }

  /** @param {Json[]} bounds */
  bounds(bounds) {
    return bounds.flatMap((bound) => (bound.use ? [] : [this.#bound(bound)])).join(' + ');
  }

  /**
   * Several lists of generics as one, such as those of an `impl` block and of its method.
   * @param {Json[]} lists
   * @param {string[]} [extra]  further type parameters, already written
   * @returns {{declared: string, where: string}}
   */
  generics(lists, extra = []) {
    const params = lists.flatMap((list) => list.params).filter((param) => !param.kind.type?.is_synthetic);
    const write = (/** @type {Json} */ { name, kind }) => {
      if (kind.const) return `const ${name}: ${this.type(kind.const.type)}`;
      const bounds = kind.lifetime ? kind.lifetime.outlives.join(' + ') : this.bounds(kind.type.bounds);
      return bounds ? `${name}: ${bounds}` : name;
    };
    const lifetimes = params.filter((param) => param.kind.lifetime);
    const declared = [...lifetimes.map(write), ...params.filter((param) => !param.kind.lifetime).map(write), ...extra];
    const predicates = lists
      .flatMap((list) => list.where_predicates)
      .map(({ bound_predicate: bound, lifetime_predicate: lifetime }) =>
        bound
          ? `${this.#binder(bound.generic_params)}${this.type(bound.type)}: ${this.bounds(bound.bounds)}`
          : `${lifetime.lifetime}: ${lifetime.outlives.join(' + ')}`,
      );
    return { declared: angled(declared), where: predicates.length > 0 ? ` where ${predicates.join(', ')}` : '' };
  }

  /** @param {Json} bound @returns {string} */
  #bound({ trait_bound: bound, outlives }) {
    if (!bound) return outlives;
    return `${this.#binder(bound.generic_params)}${bound.modifier === 'maybe' ? '?' : ''}${this.path(bound.trait)}`;
  }

  /** @param {Json[]} params */
  #binder(params) {
    return params.length > 0 ? `for${angled(params.map(({ name }) => name))} ` : '';
  }

  /** @param {Json[]} types */
  #types(types) {
    return types.map((type) => this.type(type)).join(', ');
  }

  /** @param {Json[]} inputs @param {Json} output */
  #signature(inputs, output) {
    return `(${this.#types(inputs)})${output ? ` -> ${this.type(output)}` : ''}`;
  }

  /** @param {Json} args @returns {string} */
  #arguments(args) {
    if (!args) return '';
    if (args.parenthesized) return this.#signature(args.parenthesized.inputs, args.parenthesized.output);
    const given = args.angle_bracketed.args.map(
      (/** @type {Json} */ arg) => arg.lifetime ?? arg.const?.expr ?? this.type(arg.type),
    );
    const constraints = args.angle_bracketed.constraints.map((/** @type {Json} */ { name, binding }) =>
      binding.equality
        ? `${name} = ${this.type(binding.equality.type)}`
        : `${name}: ${this.bounds(binding.constraint)}`,
    );
    return angled([...given, ...constraints]);
  }
}

/** `<a, b>`, or nothing for an empty list. @param {string[]} list */
export function angled(list) {
  return list.length > 0 ? `<${list.join(', ')}>` : '';
}

/**
 * The names of a list of generics, as arguments.
 * @param {Json} generics
 * @param {{hasLifetimes: boolean}} options  a function's lifetimes are always left to inference
 * @returns {string[]}
 */
export function parameterNames(generics, { hasLifetimes }) {
  const isGiven = (/** @type {Json} */ { kind }) => (kind.lifetime ? hasLifetimes : !kind.type?.is_synthetic);
  return generics.params.filter(isGiven).map((/** @type {Json} */ param) => param.name);
}
