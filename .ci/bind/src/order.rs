//! Sorts the functions of a module so that gzip shrinks it further.
//!
//! Much of a module is generic code, instantiated for many types. gzip finds a repetition only
//! within 32 KB, so the instances of one function must be neighbours. `wasm-opt` can do this too,
//! but it is a C++ program that takes longer to build than the whole site.

use std::convert::Infallible;

use anyhow::{Context, Result};
use wasm_encoder::reencode::{self, Reencode};
use wasm_encoder::{CodeSection, Encode, FunctionSection, Module};
use wasmparser::{
    CodeSectionReader, CustomSectionReader, FunctionBody, FunctionSectionReader, KnownCustom, Name,
    Operator, Parser, Payload, TypeRef,
};

/// Returns an equivalent module with sorted functions, and without custom sections.
pub fn sort(wasm: &[u8]) -> Result<Vec<u8>> {
    let Contents { imported, mut functions } = Contents::read(wasm)?;
    functions.sort_by(|a, b| (a.name, &a.opcodes).cmp(&(b.name, &b.opcodes)));

    let mut new_indices = Vec::from_iter(0..imported + functions.len() as u32);
    for (function, new_index) in functions.iter().zip(imported..) {
        new_indices[function.index as usize] = new_index;
    }

    let mut module = Module::new();
    Sorted { functions, new_indices }.parse_core_module(&mut module, Parser::new(0), wasm)?;
    Ok(module.finish())
}

/// A function that the module defines.
#[derive(Default)]
struct Function<'a> {
    index: u32,
    type_index: u32,
    /// Its path without the hash, which all instances of a generic function share.
    name: &'a str,
    /// The first byte of each instruction, by which similar instances come together.
    opcodes: Vec<u8>,
    /// The body, cut at each reference to a function: the bytes before it, and its index.
    pieces: Vec<(&'a [u8], u32)>,
    rest: &'a [u8],
}

#[derive(Default)]
struct Contents<'a> {
    /// The number of imported functions, which have the lowest indices.
    imported: u32,
    functions: Vec<Function<'a>>,
}

impl<'a> Contents<'a> {
    fn read(wasm: &'a [u8]) -> Result<Contents<'a>> {
        let mut contents = Contents::default();
        let mut bodies = 0;

        for payload in Parser::new(0).parse_all(wasm) {
            match payload? {
                Payload::ImportSection(section) => {
                    for import in section.into_imports() {
                        contents.imported += u32::from(matches!(import?.ty, TypeRef::Func(_)));
                    }
                }
                Payload::FunctionSection(section) => {
                    for (type_index, index) in section.into_iter().zip(contents.imported..) {
                        let type_index = type_index?;
                        let function = Function { index, type_index, ..Function::default() };
                        contents.functions.push(function);
                    }
                }
                Payload::CodeSectionEntry(body) => {
                    let function = contents.functions.get_mut(bodies);
                    function.context("a body has no type")?.read_body(wasm, &body)?;
                    bodies += 1;
                }
                Payload::CustomSection(section) => contents.read_names(&section)?,
                _ => {}
            }
        }
        Ok(contents)
    }

    fn read_names(&mut self, section: &CustomSectionReader<'a>) -> Result<()> {
        let KnownCustom::Name(subsections) = section.as_known() else { return Ok(()) };
        for subsection in subsections {
            let Name::Function(namings) = subsection? else { continue };
            for naming in namings {
                let naming = naming?;
                let Some(own) = naming.index.checked_sub(self.imported) else { continue };
                let path = naming.name.rsplit_once("::h").map_or(naming.name, |(path, _)| path);
                self.functions[own as usize].name = path;
            }
        }
        Ok(())
    }
}

impl<'a> Function<'a> {
    fn read_body(&mut self, wasm: &'a [u8], body: &FunctionBody<'a>) -> Result<()> {
        let mut operators = body.get_operators_reader()?;
        let mut start = body.range().start;

        while !operators.eof() {
            let (operator, offset) = operators.read_with_offset()?;
            self.opcodes.push(wasm[offset]);

            // Each of these is one byte and an index.
            if let Operator::Call { function_index }
            | Operator::ReturnCall { function_index }
            | Operator::RefFunc { function_index } = operator
            {
                self.pieces.push((&wasm[start..=offset], function_index));
                start = operators.original_position();
            }
        }

        self.rest = &wasm[start..body.range().end];
        Ok(())
    }
}

/// Writes the module again. The library renumbers the functions in all other sections.
struct Sorted<'a> {
    functions: Vec<Function<'a>>,
    new_indices: Vec<u32>,
}

type Written<T = ()> = Result<T, reencode::Error<Infallible>>;

impl Reencode for Sorted<'_> {
    type Error = Infallible;

    fn function_index(&mut self, old: u32) -> Written<u32> {
        Ok(self.new_indices[old as usize])
    }

    fn parse_function_section(
        &mut self,
        section: &mut FunctionSection,
        _: FunctionSectionReader<'_>,
    ) -> Written {
        for function in &self.functions {
            section.function(function.type_index);
        }
        Ok(())
    }

    fn parse_code_section(&mut self, code: &mut CodeSection, _: CodeSectionReader<'_>) -> Written {
        for function in &self.functions {
            let mut body = Vec::new();
            for &(bytes, callee) in &function.pieces {
                body.extend_from_slice(bytes);
                self.new_indices[callee as usize].encode(&mut body);
            }
            body.extend_from_slice(function.rest);
            code.raw(&body);
        }
        Ok(())
    }

    fn parse_custom_section(&mut self, _: &mut Module, _: CustomSectionReader<'_>) -> Written {
        Ok(())
    }
}
