//! The messages for prost. raft-rs is written for rust-protobuf, so they also get its accessors and traits.

use std::path::Path;
use std::{fs, io};

use protobuf::Message as _;
use protobuf::descriptor::{
    DescriptorProto, FieldDescriptorProto, FieldDescriptorProto_Label as Label,
    FieldDescriptorProto_Type as Type, FileDescriptorSet,
};

pub fn generate(folder: &Path, proto: &Path, out: &Path) -> io::Result<()> {
    let mut files =
        protobuf_codegen_pure::parse_and_typecheck(&[folder], &[proto])?.file_descriptors;
    files.retain(|it| it.get_package() == "eraftpb");
    let mut code = "pub mod eraftpb {\ninclude!(\"eraftpb.rs\");\n".to_owned();
    for message in files.iter_mut().flat_map(|it| it.mut_message_type()) {
        code += &methods(message)?;
        // The parser gives each field empty options, which prost takes for "not packed".
        for field in message.mut_field() {
            field.clear_options();
        }
    }
    fs::write(out.join("mod.rs"), code + "}\n")?;

    let mut set = FileDescriptorSet::new();
    set.set_file(files.into());
    let set = prost::Message::decode(&*set.write_to_bytes()?)?;
    prost_build::Config::new().out_dir(out).compile_fds(set)
}

fn methods(message: &DescriptorProto) -> io::Result<String> {
    let name = message.get_name();
    let fields = message.get_field().iter().map(accessors);
    let accessors = fields.collect::<io::Result<String>>()?;
    Ok(format!(
        "impl {name} {{
            pub fn new_() -> Self {{ Self::default() }}
            pub fn default_ref() -> &'static Self {{ ::protobuf::Message::default_instance() }}
            {accessors}
        }}
        impl ::protobuf::Clear for {name} {{
            fn clear(&mut self) {{ ::prost::Message::clear(self) }}
        }}
        impl ::protobuf::Message for {name} {{
            fn new() -> Self {{ Self::default() }}
            fn default_instance() -> &'static Self {{
                ::lazy_static::lazy_static! {{ static ref DEFAULT: {name} = {name}::default(); }}
                &DEFAULT
            }}
            fn is_initialized(&self) -> bool {{ true }}
            fn as_any(&self) -> &dyn ::std::any::Any {{ self }}
            fn compute_size(&self) -> u32 {{ ::prost::Message::encoded_len(self) as u32 }}
            fn get_cached_size(&self) -> u32 {{ self.compute_size() }}
            fn write_to_bytes(&self) -> ::protobuf::ProtobufResult<Vec<u8>> {{
                Ok(::prost::Message::encode_to_vec(self))
            }}
            fn merge_from_bytes(&mut self, bytes: &[u8]) -> ::protobuf::ProtobufResult<()> {{
                let invalid = ::protobuf::ProtobufError::WireError(::protobuf::error::WireError::Other);
                ::prost::Message::merge(self, bytes).map_err(|_| invalid)
            }}
            {NOT_IN_PROST}
        }}\n"
    ))
}

/// prost has no streams, unknown fields or reflection, and raft-rs uses none of them.
const NOT_IN_PROST: &str = "
    fn merge_from(&mut self, _: &mut ::protobuf::CodedInputStream) -> ::protobuf::ProtobufResult<()> { unimplemented!() }
    fn write_to_with_cached_sizes(&self, _: &mut ::protobuf::CodedOutputStream) -> ::protobuf::ProtobufResult<()> { unimplemented!() }
    fn get_unknown_fields(&self) -> &::protobuf::UnknownFields { unimplemented!() }
    fn mut_unknown_fields(&mut self) -> &mut ::protobuf::UnknownFields { unimplemented!() }
    fn descriptor(&self) -> &'static ::protobuf::reflect::MessageDescriptor { unimplemented!() }";

fn accessors(field: &FieldDescriptorProto) -> io::Result<String> {
    let name = field.get_name();
    let kind = field.get_field_type();
    let item = match kind {
        Type::TYPE_BOOL => "bool",
        Type::TYPE_BYTES => "u8",
        Type::TYPE_INT64 => "i64",
        Type::TYPE_UINT64 => "u64",
        Type::TYPE_ENUM | Type::TYPE_MESSAGE => {
            field.get_type_name().trim_start_matches(".eraftpb.")
        }
        other => return Err(io::Error::other(format!("{name} has the type {other:?}"))),
    };
    let accessors = match kind {
        _ if kind == Type::TYPE_BYTES || field.get_label() == Label::LABEL_REPEATED => format!(
            "#[inline] pub fn get_{name}(&self) -> &[{item}] {{ &self.{name} }}
            #[inline] pub fn set_{name}(&mut self, value: Vec<{item}>) {{ self.{name} = value }}
            #[inline] pub fn mut_{name}(&mut self) -> &mut Vec<{item}> {{ &mut self.{name} }}
            #[inline] pub fn take_{name}(&mut self) -> Vec<{item}> {{ ::std::mem::take(&mut self.{name}) }}"
        ),
        Type::TYPE_MESSAGE => format!(
            "#[inline] pub fn has_{name}(&self) -> bool {{ self.{name}.is_some() }}
            #[inline] pub fn get_{name}(&self) -> &{item} {{ self.{name}.as_ref().unwrap_or_else(|| {item}::default_ref()) }}
            #[inline] pub fn set_{name}(&mut self, value: {item}) {{ self.{name} = Some(value) }}
            #[inline] pub fn mut_{name}(&mut self) -> &mut {item} {{ self.{name}.get_or_insert_with({item}::default) }}
            #[inline] pub fn take_{name}(&mut self) -> {item} {{ self.{name}.take().unwrap_or_default() }}"
        ),
        // prost generates the setter.
        Type::TYPE_ENUM => format!(
            "#[inline] pub fn get_{name}(&self) -> {item} {{ {item}::from_i32(self.{name}).expect(\"unknown variant\") }}"
        ),
        _ => format!(
            "#[inline] pub fn get_{name}(&self) -> {item} {{ self.{name} }}
            #[inline] pub fn set_{name}(&mut self, value: {item}) {{ self.{name} = value }}"
        ),
    };
    Ok(format!(
        "{accessors}\n#[inline] pub fn clear_{name}(&mut self) {{ self.{name} = Default::default() }}\n"
    ))
}
