// Turns rustdoc's JSON into checks: small pieces of Rust that use the public API as a dependent crate could.
//
// The checks name every path, call every function with its exact types, read every field, build every exhaustive
// struct, match every exhaustive enum, require every trait implementation and implement every trait. They compile on
// stable Rust and use public paths only, so they do not depend on where an item is defined.

import { TypeWriter, Unnameable, angled, parameterNames } from './rustdoc-types.mjs';

/** @typedef {import('./rustdoc-types.mjs').Json} Json */

/**
 * @typedef {object} Check
 * @property {string} id  what it uses, such as `lab::Lab::seek` or `lab::Limits (literal)`
 * @property {string} code  Rust items on one line
 */

/** Traits that the compiler implements and that are unstable or of no use to callers. */
const IGNORED_TRAITS = /^(StructuralPartialEq|TrivialClone|Freeze|Unpin|UnsafeUnpin|(Ref)?UnwindSafe)$/;

/**
 * @param {Json} crate  rustdoc's JSON of the library
 * @param {Json[]} [members]  that of the workspace's other crates, whose items the library may re-export
 * @returns {Check[]} sorted by id
 */
export function apiChecks(crate, members = []) {
  const items = new Items([crate, ...members]);
  const checks = [...items.paths].flatMap(([item, paths]) => [
    ...paths.map((path) => ({ id: path, code: `use ${path};` })),
    ...new ItemChecks(items, item, paths[0] ?? '').all(),
  ]);
  const distinct = new Map(checks.map((check) => [`${check.id}\t${check.code}`, check]));
  return [...distinct].sort(([one], [other]) => (one < other ? -1 : 1)).map(([, check]) => check);
}

/** The public items with their paths from the root crate. An id means something only within its own crate. */
class Items {
  /** The paths of each item, shortest first. @type {Map<Json, string[]>} */
  paths = new Map();
  /** @type {Map<Json, Json>} */
  #crateOf = new Map();
  /** Items by the place of their definition. @type {Map<string, Json>} */
  #defined = new Map();

  /** @param {Json[]} crates  the root first */
  constructor(crates) {
    for (const crate of crates) {
      for (const item of Object.values(crate.index)) {
        if (item.crate_id !== 0) continue;
        this.#crateOf.set(item, crate);
        if (crate.paths[item.id]) this.#defined.set(placeOf(crate.paths[item.id]), item);
      }
    }
    this.#walk(crates[0].index[crates[0].root], '');
    for (const paths of this.paths.values()) paths.sort((a, b) => a.length - b.length || (a < b ? -1 : 1));
  }

  /** The item that `near` refers to by an id. @param {Json} near @param {number} id @returns {Json} */
  get(near, id) {
    const crate = this.#crateOf.get(near);
    if (crate.index[id]?.crate_id === 0) return crate.index[id];
    return crate.paths[id] && this.#defined.get(placeOf(crate.paths[id]));
  }

  /** @param {Json} near */
  writer(near) {
    return new TypeWriter((id) => {
      const item = this.get(near, id);
      const foreign = this.#crateOf.get(near).paths[id];
      return item ? this.paths.get(item)?.[0] : foreign?.crate_id ? foreign.path : undefined;
    });
  }

  /**
   * Stands in for a re-exported item of a `#[doc(hidden)]` module, of which rustdoc gives only the name.
   * @param {Json} module @param {Json} use
   */
  #undocumented(module, use) {
    const foreign = this.#crateOf.get(module).paths[use.id];
    if (foreign?.crate_id) throw new Error(`${use.source} is re-exported, but its crate has no rustdoc JSON.`);
    return { inner: {} };
  }

  /** @param {Json} module @param {string} prefix @param {string[]} [shadowed] - names that a glob import does not bring */
  #walk(module, prefix, shadowed = []) {
    const [globs, names] = [/** @type {Json[]} */ ([]), [...shadowed]];
    for (const id of module.inner.module.items) {
      const entry = this.get(module, id);
      const { use } = entry.inner;
      const item = use ? (this.get(module, use.id) ?? this.#undocumented(module, use)) : entry;
      if (use?.is_glob) {
        globs.push(item);
        continue;
      }
      const path = prefix + (use?.name ?? item.name);
      const name = `${namespaceOf(item)} ${path}`;
      if (shadowed.includes(name)) continue;
      names.push(name);
      this.paths.set(item, [...(this.paths.get(item) ?? []), path]);
      if (item.inner.module) this.#walk(item, `${path}::`);
    }
    for (const glob of globs) this.#walk(glob, prefix, names);
  }
}

/** @param {Json} item */
function namespaceOf({ inner }) {
  if (inner.function || inner.constant || inner.static) return 'value';
  return 'macro' in inner ? 'macro' : 'type';
}

/** @param {Json} summary  an entry of rustdoc's `paths` */
function placeOf({ kind, path }) {
  return `${kind} ${path.join('::')}`;
}

/** The checks of one item and its members. */
class ItemChecks {
  /** @type {Check[]} */
  #checks = [];

  /** @param {Items} items @param {Json} item @param {string} path */
  constructor(items, item, path) {
    this.item = item;
    this.path = path;
    this.get = (/** @type {number} */ id) => items.get(item, id);
    this.types = items.writer(item);
  }

  all() {
    const { inner } = this.item;
    const { path, types } = this;
    if (inner.function) this.#add(path, () => call(types, path, inner.function, []));
    const value = inner.constant ?? inner.static;
    if (value) this.#add(path, () => `fn f() { let _: &${types.type(value.type)} = &${path}; }`);
    if (inner.type_alias) this.#alias(inner.type_alias);
    if (inner.struct) this.#struct(inner.struct);
    if (inner.enum) this.#enum(inner.enum);
    if (inner.trait) this.#trait(inner.trait);
    for (const id of (inner.struct ?? inner.enum)?.impls ?? []) this.#impl(this.get(id).inner.impl);
    return this.#checks;
  }

  /**
   * Adds a check. Where it needs a type without a public path, `fallback` checks the name alone.
   * @param {string} id @param {() => string} write @param {() => string} [fallback]
   */
  #add(id, write, fallback) {
    const code = nameable(write) ?? (fallback && nameable(fallback));
    if (code) this.#checks.push({ id, code });
  }

  /** A function that gets `x`, a reference to this type. @param {Json} generics @param {string} body */
  #using(generics, body) {
    const { declared, where } = this.types.generics([generics]);
    return `fn f${declared}(x: &${this.#type(generics)})${where} { ${body} }`;
  }

  /** @param {Json} generics */
  #type(generics) {
    return this.path + angled(parameterNames(generics, { hasLifetimes: true }));
  }

  /** @param {Json} alias */
  #alias({ generics, type }) {
    // An alias does not repeat the bounds of its target, so only one without parameters can be compared with it.
    if (generics.params.length > 0) return;
    this.#add(this.path, () => this.#using(generics, `let _: &${this.types.type(type)} = x;`));
  }

  /** @param {Json} struct */
  #struct({ generics, kind }) {
    const types = this.types.within(this.#type(generics));
    const ids = kind.plain?.fields ?? kind.tuple ?? [];
    const fields = ids.filter((/** @type {Json} */ id) => id !== null).map(this.get);
    for (const { name, inner } of fields) {
      this.#add(
        `${this.path}::${name}`,
        () => this.#using(generics, `let _: &${pointee(types.type(inner.struct_field))} = &x.${name};`),
        () => this.#using(generics, `let _ = &x.${name};`),
      );
    }
    if (kind.plain?.has_stripped_fields || fields.length < ids.length || !isExhaustive(this.item)) return;
    const pattern = fields.map((/** @type {Json} */ { name }) => `${name}: _`).join(', ');
    this.#add(`${this.path} (literal)`, () => this.#using(generics, `let ${this.path} { ${pattern} } = x;`));
  }

  /** @param {Json} enumeration */
  #enum({ generics, variants, has_stripped_variants: hasHidden }) {
    const types = this.types.within(this.#type(generics));
    for (const variant of variants.map(this.get)) {
      const { kind } = variant.inner.variant;
      const fields = (kind.struct?.fields ?? kind.tuple ?? []).map(this.get);
      const bound = fields.map((/** @type {Json} */ { name }, /** @type {number} */ at) =>
        kind.tuple ? `a${at}` : `${name}: a${at}`,
      );
      const list = [...bound, ...(isExhaustive(variant) ? [] : ['..'])].join(', ');
      const path = `${this.path}::${variant.name}`;
      const pattern = kind.tuple ? `${path}(${list})` : list ? `${path} { ${list} }` : `&${path}`;
      const typed = (/** @type {Json} */ field, /** @type {number} */ at) =>
        `let _: &${pointee(types.type(field.inner.struct_field))} = a${at}; `;
      this.#add(
        path,
        () => this.#using(generics, `if let ${pattern} = x { ${fields.map(typed).join('')}}`),
        () => this.#using(generics, `if let ${pattern} = x {}`),
      );
    }
    if (hasHidden || !isExhaustive(this.item)) return;
    // A variant without fields is matched as a value, so that a constant can stand in for it.
    const arm = (/** @type {Json} */ { name, inner }) =>
      `E::${name}${inner.variant.kind === 'plain' ? '' : ' { .. }'} => {} `;
    const arms = variants.map(this.get).map(arm).join('');
    this.#add(`${this.path} (match)`, () => this.#using(generics, `use ${this.path} as E; match *x { ${arms}}`));
  }

  /** @param {Json} trait */
  #trait(trait) {
    const name = this.#type(trait.generics);
    const types = this.types.within('S_');
    const members = trait.items.map(this.get);
    for (const member of members) {
      const { function: method, assoc_const: constant } = member.inner;
      const path = `<S_ as ${name}>::${member.name}`;
      this.#add(`${this.path}::${member.name}`, () => {
        if (method) return call(types, path, method, [trait.generics], [`S_: ${name}`]);
        const { declared, where } = types.generics([trait.generics], [`S_: ${name}`]);
        const body = constant ? `let _: ${types.type(constant.type)} = ${path};` : `let _: &${path};`;
        return `fn f${declared}()${where} { ${body} }`;
      });
    }
    if (trait.is_dyn_compatible && !members.some((/** @type {Json} */ member) => member.inner.assoc_type)) {
      const { declared, where } = types.generics([trait.generics]);
      this.#add(`${this.path} (dyn)`, () => `fn f${declared}(x: &dyn ${name})${where} {}`);
    }
    const isBlanket = trait.implementations.some((/** @type {number} */ id) => this.get(id)?.inner.impl.for.generic);
    if (!isBlanket) this.#add(`${this.path} (impl)`, () => this.#implementation(trait, name, members));
  }

  /**
   * Implements the required members for a wrapper around any other implementation, which lends it its associated
   * types. It stops compiling when the trait requires more.
   * @param {Json} trait @param {string} name @param {Json[]} members
   */
  #implementation(trait, name, members) {
    const { types } = this;
    const required = members.flatMap(({ name: member, inner }) => {
      const { function: method, assoc_const: constant, assoc_type: type } = inner;
      if (type) return [`type ${member} = <S_ as ${name}>::${member};`];
      if (constant) return constant.value ? [] : [`const ${member}: ${types.type(constant.type)} = panic!();`];
      if (method.has_body) return [];
      const { declared, where } = types.generics([method.generics]);
      const inputs = method.sig.inputs.map(
        (/** @type {Json} */ [input, of]) => `${input === 'self' ? 'self' : '_'}: ${types.type(of)}`,
      );
      const output = method.sig.output ? ` -> ${types.type(method.sig.output)}` : '';
      return [`fn ${member}${declared}(${inputs.join(', ')})${output}${where} { panic!() }`];
    });
    const supertraits = { bound_predicate: { type: { generic: 'Self' }, bounds: trait.bounds, generic_params: [] } };
    const lists = [trait.generics, { params: [], where_predicates: [supertraits] }];
    const { declared, where } = types.generics(lists, [`S_: ${name}`]);
    return `struct W<S>(S); impl${declared} ${name} for W<S_>${where} { ${required.join(' ')} }`;
  }

  /** @param {Json} impl */
  #impl(impl) {
    if (impl.blanket_impl || impl.is_negative) return;
    if (impl.trait) return this.#traitImpl(impl);
    for (const { name, inner } of impl.items.map(this.get)) {
      this.#add(`${this.path}::${name}`, () => {
        const types = this.types.within(this.types.type(impl.for));
        const path = `<${types.self}>::${name}`;
        if (inner.function) return call(types, path, inner.function, [impl.generics]);
        const { declared, where } = types.generics([impl.generics]);
        return `fn f${declared}()${where} { let _: ${types.type(inner.assoc_const.type)} = ${path}; }`;
      });
    }
  }

  /** @param {Json} impl */
  #traitImpl(impl) {
    const name = impl.trait.path.split('::').at(-1);
    // The conditions under which a generic type is Send or Sync spell out its private fields.
    if (IGNORED_TRAITS.test(name) || (impl.is_synthetic && impl.generics.params.length > 0)) return;
    this.#add(`${this.path}: ${name}`, () => {
      const self = this.types.type(impl.for);
      const types = this.types.within(self);
      const written = types.path(impl.trait);
      // Unlike the header of an `impl`, a bound cannot elide a lifetime.
      const trait = /&(?!')/.test(written) ? `for<'r_> ${written.replace(/&(?!')/g, "&'r_ ")}` : written;
      if (impl.generics.params.length === 0) return `fn f() where ${self}: ${trait} {}`;
      const { declared, where } = types.generics([impl.generics]);
      const bound = types.generics([impl.generics], [`T_: ${trait}`]).declared;
      const given = angled([...parameterNames(impl.generics, { hasLifetimes: false }), self]);
      return `fn is${bound}()${where} {} fn f${declared}(x: &${self})${where} { is::${given}() }`;
    });
  }
}

/** @param {Json} item */
function isExhaustive(item) {
  return !item.attrs.includes('non_exhaustive');
}

/** A type as it is written behind `&`. @param {string} type */
function pointee(type) {
  return type.startsWith('dyn ') ? `(${type})` : type;
}

/**
 * A function that calls another with arguments of the declared types and takes the declared result.
 * @param {TypeWriter} types
 * @param {string} path
 * @param {Json} callee
 * @param {Json[]} outer  the generics of its `impl` block or trait
 * @param {string[]} [extra]  further type parameters
 */
function call(types, path, { sig, generics }, outer, extra) {
  const { declared, where } = types.generics([...outer, generics], extra);
  const parameters = [];
  const values = [];
  for (const [at, [, type]] of sig.inputs.entries()) {
    const written = nameable(() => types.type(type));
    if (written) parameters.push(`a${at}: ${written}`);
    values.push(written ? `a${at}` : placeholder(type));
  }
  const given = angled(parameterNames(generics, { hasLifetimes: false }));
  const output = sig.output ? nameable(() => types.type(sig.output)) : '()';
  // A variable cannot have an `impl Trait` type.
  const result = output && !/\bimpl /.test(output) ? `_: ${output}` : '_';
  const called = `${path}${given && `::${given}`}(${values.join(', ')})`;
  return `fn f${declared}(${parameters.join(', ')})${where} { let ${result} = ${called}; }`;
}

/** An expression for an argument whose type has no public path. @param {Json} type */
function placeholder(type) {
  const inputs = type.impl_trait?.[0].trait_bound.trait.args?.parenthesized?.inputs;
  return inputs ? `|${inputs.map(() => '_').join(', ')}| panic!()` : 'panic!()';
}

/** What `write` gives, unless it needs a type without a public path. @param {() => string} write */
function nameable(write) {
  try {
    return write();
  } catch (error) {
    if (error instanceof Unnameable) return undefined;
    throw error;
  }
}
