//! Rewrites a wasm module so that it has no imports and enforces its own limits.
//!
//! A browser cannot interrupt a module on its own thread, and engines differ in how deep their stacks are. So the
//! module counts for itself: fuel at function entries, loop headers and bulk operations, and depth at calls. Each
//! import becomes a local function with the same index, so no other index changes.

use wasmparser::{
    BinaryReader, BinaryReaderError, FuncType, FunctionBody, Import, Operator, Parser, Payload, TypeRef, ValType,
    Validator, WasmFeatures,
};

use crate::binary::{Out, op};
use crate::failure::Failure;
use crate::limits::{FUEL_MAX, MEMORY_BYTES_MAX, STACK_MAX, TABLE_LEN_MAX};

/// The exported global with the fuel that is left. It is negative after a trap for lack of fuel.
pub const FUEL: &str = "lab:fuel";
/// The exported global with the depth of the stack, which is set before each call.
pub const DEPTH: &str = "lab:depth";
/// The exported global that says why the meter trapped: one of the constants below, or 0.
pub const REASON: &str = "lab:reason";
pub const OUT_OF_STACK: i32 = 1;
pub const OUT_OF_MEMORY: i32 = 2;
/// Plus the index of the import.
pub const CALLED_IMPORT: i32 = 3;
/// The exported functions that copy the module's own mutable globals to spare ones, and back.
pub const SAVE_GLOBALS: &str = "lab:save";
pub const RESTORE_GLOBALS: &str = "lab:restore";

/// What a kind of module gets besides the limits.
pub trait Additions {
    fn memory_bytes_max(&self) -> u64 {
        MEMORY_BYTES_MAX
    }

    /// The names and initial values of exported globals, given the initial pages. They follow [`Globals::reason`].
    fn globals(&self, _pages: i32) -> Vec<(&'static str, i32)> {
        Vec::new()
    }

    /// The names of exported functions without parameters and results, from [`Globals::procedures`] on.
    fn procedure_names(&self) -> &'static [&'static str] {
        &[SAVE_GLOBALS, RESTORE_GLOBALS]
    }

    /// Their bodies, given the index and the declaration of each of the module's own mutable globals.
    fn procedures(&self, mutable: &[(u32, &[u8])], globals: Globals) -> Vec<Vec<u8>> {
        let pairs = || mutable.iter().map(|(own, _)| *own).zip(globals.reason + 1..);
        vec![copy_globals(pairs()), copy_globals(pairs().map(|(own, spare)| (spare, own)))]
    }

    /// The body that replaces an import, if it is not the usual one.
    fn import(&self, _path: &str, _ty: &FuncType, _globals: Globals) -> Option<Vec<u8>> {
        None
    }

    /// Writes what replaces `memory.grow` or `memory.size`, and returns whether it has.
    fn resize(&self, _grows: bool, _out: &mut Out, _globals: Globals) -> bool {
        false
    }
}

/// For a plug-in that only answers requests.
pub struct Plain;

impl Additions for Plain {}

mod section {
    pub const TYPE: u8 = 1;
    pub const FUNCTION: u8 = 3;
    pub const MEMORY: u8 = 5;
    pub const GLOBAL: u8 = 6;
    pub const EXPORT: u8 = 7;
    pub const CODE: u8 = 10;
}

impl From<BinaryReaderError> for Failure {
    fn from(error: BinaryReaderError) -> Self {
        Self::invalid(format!("invalid wasm module: {error}"))
    }
}

/// The indices of the added globals, and of the first added function.
#[derive(Clone, Copy)]
pub struct Globals {
    fuel: u32,
    depth: u32,
    pub reason: u32,
    pub procedures: u32,
}

impl Globals {
    /// Subtracts what `cost` pushes from the fuel, and traps if none is left.
    pub fn charge(self, out: &mut Out, cost: impl FnOnce(&mut Out) -> &mut Out) {
        cost(out.indexed(op::GLOBAL_GET, self.fuel)).bytes(&[op::SUB]).indexed(op::GLOBAL_SET, self.fuel);
        out.indexed(op::GLOBAL_GET, self.fuel).constant(0).bytes(&[op::LT_S]);
        out.bytes(&op::IF).bytes(&[op::UNREACHABLE, op::END]);
    }

    pub fn trap(self, out: &mut Out, reason: i32) -> &mut Out {
        out.constant(reason).indexed(op::GLOBAL_SET, self.reason).bytes(&[op::UNREACHABLE])
    }
}

/// The length and the entries of a section that is a list.
fn entries(section: &[u8]) -> Result<(usize, &[u8]), Failure> {
    let mut reader = BinaryReader::new(section, 0);
    let len = reader.read_var_u32()?;
    Ok((len as usize, &section[reader.current_position()..]))
}

/// What the rewriting hides of a module.
#[derive(Default)]
pub struct Linkage {
    /// `module.name` of each import.
    pub imports: Vec<String>,
    /// Whether a call can change more than the memory and the globals: a table, or which segments are left.
    pub has_other_state: bool,
}

/// The metered form of a module.
pub fn meter(module: &[u8], additions: &dyn Additions) -> Result<(Vec<u8>, Linkage), Failure> {
    // Validation also keeps the module from naming the globals and locals that are added here.
    Validator::new_with_features(WasmFeatures::WASM2.difference(WasmFeatures::SIMD)).validate_all(module)?;
    let mut out = Out(module[..8].to_vec());
    let mut types = Vec::new();
    let mut imports = Vec::new();
    let mut functions = Vec::new();
    let mut own_globals: (usize, &[u8]) = (0, &[]);
    // The index and the declaration of each of them that is mutable.
    let mut mutable: Vec<(u32, &[u8])> = Vec::new();
    let mut linkage = Linkage::default();
    let mut globals = None;
    let mut code = Out::default();
    let mut bodies = 0;
    let procedures = additions.procedure_names();
    let pages_max = additions.memory_bytes_max() >> 16;
    let mut pages = 0;
    let incomplete = || Failure::invalid("the wasm module exports no function");
    for payload in Parser::new(0).parse_all(module) {
        let payload = payload?;
        let raw = payload.as_section().map(|(id, range)| (id, &module[range]));
        let content = raw.map_or(&[][..], |(_, content)| content);
        match payload {
            Payload::TypeSection(reader) => {
                types = reader.into_iter_err_on_gc_types().collect::<Result<_, _>>()?;
                out.list(section::TYPE, types.len() + 1, &[entries(content)?.1, &op::TYPE_PROCEDURE]);
                continue;
            }
            Payload::ImportSection(reader) => {
                for import in reader {
                    let Import { module, name, ty } = import?;
                    let TypeRef::Func(ty) = ty else {
                        return Err(Failure::invalid(format!(
                            "the wasm module imports “{name}”, which is no function"
                        )));
                    };
                    imports.push((name, ty));
                    linkage.imports.push(format!("{module}.{name}"));
                }
                continue;
            }
            Payload::FunctionSection(reader) => {
                functions = reader.into_iter().collect::<Result<_, _>>()?;
                let mut stubs = Out::default();
                for (_, ty) in &imports {
                    stubs.number((*ty).into());
                }
                stubs.bytes(entries(content)?.1);
                for _ in procedures {
                    stubs.number(types.len() as u64);
                }
                out.list(section::FUNCTION, imports.len() + functions.len() + procedures.len(), &[&stubs.0]);
                continue;
            }
            Payload::TableSection(reader) => {
                for table in reader {
                    if table?.ty.initial > TABLE_LEN_MAX {
                        return Err(Failure::invalid(format!("a table has more than {TABLE_LEN_MAX} entries")));
                    }
                }
            }
            Payload::MemorySection(reader) => {
                for memory in reader {
                    pages = memory?.initial;
                    if pages > pages_max {
                        return Err(Failure::invalid(format!("the memory is larger than {} MiB", pages_max >> 4)));
                    }
                    out.list(section::MEMORY, 1, &[&Out::default().bytes(&[1]).number(pages).number(pages_max).0]);
                }
                continue;
            }
            Payload::GlobalSection(reader) => {
                own_globals = entries(content)?;
                for (index, global) in (0..).zip(reader.into_iter_with_offsets()) {
                    let (start, global) = global?;
                    let end = global.init_expr.get_binary_reader().range().end;
                    mutable.extend(global.ty.mutable.then(|| (index, &module[start..end])));
                }
                continue;
            }
            Payload::ExportSection(_) => {
                let fuel = own_globals.0 as u32;
                let mut added = Out::default();
                let mut exports = Out::default();
                let named = [vec![(FUEL, FUEL_MAX), (DEPTH, 0), (REASON, 0)], additions.globals(pages as i32)].concat();
                for (index, &(name, value)) in (fuel..).zip(&named) {
                    added.bytes(&[op::TYPE_I32, 1]).constant(value).bytes(&[op::END]);
                    exports.sized(name.as_bytes()).indexed(3, index);
                }
                for (_, declaration) in &mutable {
                    added.bytes(declaration);
                }
                out.list(section::GLOBAL, own_globals.0 + named.len() + mutable.len(), &[own_globals.1, &added.0]);
                let first = (imports.len() + functions.len()) as u32;
                for (index, name) in (first..).zip(procedures) {
                    exports.sized(name.as_bytes()).indexed(0, index);
                }
                let (len, own) = entries(content)?;
                out.list(section::EXPORT, len + named.len() + procedures.len(), &[own, &exports.0]);
                globals = Some(Globals { fuel, depth: fuel + 1, reason: fuel + 2, procedures: first });
                continue;
            }
            Payload::CodeSectionStart { .. } => {
                let globals = globals.ok_or_else(incomplete)?;
                for (index, (name, ty)) in (0..).zip(&imports) {
                    let ty = &types[*ty as usize];
                    let own = additions.import(&linkage.imports[index as usize], ty, globals);
                    code.sized(&own.unwrap_or_else(|| stub(index, name, ty, globals)));
                }
                continue;
            }
            Payload::CodeSectionEntry(body) => {
                let params = types[functions[bodies] as usize].params().len() as u32;
                let globals = globals.ok_or_else(incomplete)?;
                code.sized(&function(module, &body, params, globals, additions, &mut linkage)?);
                bodies += 1;
                if bodies == functions.len() {
                    for body in &additions.procedures(&mutable, globals) {
                        code.sized(body);
                    }
                    out.list(section::CODE, imports.len() + bodies + procedures.len(), &[&code.0]);
                }
            }
            Payload::CustomSection(_) => continue,
            _ => {}
        }
        if let Some((id, content)) = raw {
            out.bytes(&[id]).sized(content);
        }
    }
    if globals.is_none() || bodies == 0 {
        return Err(incomplete());
    }
    Ok((out.0, linkage))
}

/// The body of a function that copies the first global of each pair to the second.
fn copy_globals(pairs: impl Iterator<Item = (u32, u32)>) -> Vec<u8> {
    let mut out = Out(vec![0]);
    for (from, to) in pairs {
        out.indexed(op::GLOBAL_GET, from).indexed(op::GLOBAL_SET, to);
    }
    out.bytes(&[op::END]);
    out.0
}

/// The body that replaces an import. The clock and the random bytes are zero, and anything else traps.
fn stub(index: i32, name: &str, ty: &FuncType, globals: Globals) -> Vec<u8> {
    use ValType::{I32, I64};
    let mut out = Out(vec![0]);
    match (name, ty.params(), ty.results()) {
        ("clock_time_get", [I32, I64, I32], [I32]) => {
            out.indexed(op::LOCAL_GET, 2).bytes(&op::I64_ZERO).bytes(&op::I64_STORE).constant(0)
        }
        ("random_get", [I32, I32], [I32]) => {
            globals.charge(&mut out, |out| out.indexed(op::LOCAL_GET, 1).constant(4).bytes(&[op::SHR_U]));
            out.indexed(op::LOCAL_GET, 0).constant(0).indexed(op::LOCAL_GET, 1).bytes(&op::MEMORY_FILL).constant(0)
        }
        ("host_get_timezone_offset" | "host_interrupt", _, [I32]) => out.constant(0),
        _ => globals.trap(&mut out, CALLED_IMPORT + index),
    }
    .bytes(&[op::END]);
    out.0
}

/// A function's metered body. Its depth stays in a local, so a return needs no code.
fn function(
    module: &[u8],
    body: &FunctionBody<'_>,
    params: u32,
    globals: Globals,
    additions: &dyn Additions,
    linkage: &mut Linkage,
) -> Result<Vec<u8>, Failure> {
    let mut locals = params;
    for group in body.get_locals_reader()? {
        locals += group?.0;
    }
    let depth = locals;
    let scratch = locals + 1;
    let mut reader = body.get_operators_reader()?;
    let (groups, declared) = entries(&module[body.range().start..reader.original_position()])?;
    let cost = 1 + ((body.range().len() + locals as usize) >> 10) as i32;
    let mut code = Out::default();
    let mut has_calls = false;
    while !reader.eof() {
        let (operator, start) = reader.read_with_offset()?;
        linkage.has_other_state |= matches!(
            operator,
            Operator::TableSet { .. }
                | Operator::TableCopy { .. }
                | Operator::TableFill { .. }
                | Operator::TableInit { .. }
                | Operator::ElemDrop { .. }
                | Operator::DataDrop { .. }
        );
        let mut charge_length = |shift| {
            code.indexed(op::LOCAL_TEE, scratch);
            globals.charge(&mut code, |out| out.indexed(op::LOCAL_GET, scratch).constant(shift).bytes(&[op::SHR_U]));
        };
        match operator {
            Operator::MemoryCopy { .. } | Operator::MemoryFill { .. } | Operator::MemoryInit { .. } => charge_length(6),
            Operator::TableCopy { .. } | Operator::TableFill { .. } | Operator::TableInit { .. } => charge_length(2),
            Operator::MemoryGrow { .. } if additions.resize(true, &mut code, globals) => continue,
            Operator::MemorySize { .. } if additions.resize(false, &mut code, globals) => continue,
            Operator::TableGrow { .. } => return Err(Failure::invalid("the wasm module uses table.grow")),
            Operator::Call { .. } | Operator::CallIndirect { .. } => {
                has_calls = true;
                code.indexed(op::LOCAL_GET, depth).indexed(op::GLOBAL_SET, globals.depth);
            }
            _ => {}
        }
        code.bytes(&module[start..reader.original_position()]);
        match operator {
            Operator::Loop { .. } => globals.charge(&mut code, |out| out.constant(cost)),
            Operator::MemoryGrow { .. } => {
                code.indexed(op::LOCAL_TEE, scratch).constant(0).bytes(&[op::LT_S]).bytes(&op::IF);
                globals.trap(&mut code, OUT_OF_MEMORY).bytes(&[op::END]).indexed(op::LOCAL_GET, scratch);
            }
            _ => {}
        }
    }
    let mut out = Out::default();
    out.number(groups as u64 + 1).bytes(declared).bytes(&[2, op::TYPE_I32]);
    globals.charge(&mut out, |out| out.constant(cost));
    if has_calls {
        out.indexed(op::GLOBAL_GET, globals.depth).constant(8 + locals as i32).bytes(&[op::ADD]);
        out.indexed(op::LOCAL_TEE, depth).constant(STACK_MAX).bytes(&[op::GT_S]).bytes(&op::IF);
        globals.trap(&mut out, OUT_OF_STACK).bytes(&[op::END]);
    }
    out.bytes(&code.0);
    Ok(out.0)
}
