//! The messages for rust-protobuf.

use std::path::Path;
use std::{fs, io};

use protobuf_codegen_pure::Codegen;

pub fn generate(folder: &Path, proto: &Path, out: &Path) -> io::Result<()> {
    Codegen::new()
        .include(folder)
        .input(proto)
        .out_dir(out)
        .run()?;
    let file = out.join("eraftpb.rs");
    let code = fs::read_to_string(&file)?;
    let lines: Vec<String> = code.lines().map(refuse_unknown_variants).collect();
    fs::write(file, lines.join("\n"))?;
    fs::write(out.join("mod.rs"), "pub mod eraftpb;\n")
}

/// rust-protobuf reads an unknown variant of an enum as the first one. In raft-proto, it is an error.
fn refuse_unknown_variants(line: &str) -> String {
    let call = "read_proto3_enum_with_unknown_fields_into(wire_type, is, &mut ";
    match line.split_once(call).and_then(|it| it.1.split_once(',')) {
        Some((field, _)) => format!(
            "match wire_type {{
                ::protobuf::wire_format::WireTypeVarint => {field} = is.read_enum()?,
                other => return Err(::protobuf::rt::unexpected_wire_type(other)),
            }}"
        ),
        None => line.to_owned(),
    }
}
