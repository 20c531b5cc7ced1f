//! The messages for prost. raft-rs is written for rust-protobuf, so they also get its accessors and traits.
//!
//! prost-build could write the types, but it would add more than a dozen crates to everybody's first build.

use std::path::Path;
use std::{fs, io};

use protobuf::descriptor::{
    DescriptorProto, EnumDescriptorProto, FieldDescriptorProto,
    FieldDescriptorProto_Label as Label, FieldDescriptorProto_Type as Type,
};

pub fn generate(folder: &Path, proto: &Path, out: &Path) -> io::Result<()> {
    let mut files =
        protobuf_codegen_pure::parse_and_typecheck(&[folder], &[proto])?.file_descriptors;
    files.retain(|it| it.get_package() == "eraftpb");
    let mut code = "pub mod eraftpb {\n".to_owned();
    for file in &files {
        code.extend(file.get_enum_type().iter().map(enumeration));
        for message in file.get_message_type() {
            code += &structure(message)?;
        }
    }
    fs::write(out.join("mod.rs"), code + "}\n")
}

fn enumeration(description: &EnumDescriptorProto) -> String {
    let name = description.get_name();
    let variants: Vec<String> = description
        .get_value()
        .iter()
        .map(|variant| format!("{} = {}", variant.get_name(), variant.get_number()))
        .collect();
    format!(
        "#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, ::prost::Enumeration)]
        #[repr(i32)]
        pub enum {name} {{ {} }}\n",
        variants.join(", ")
    )
}

fn structure(message: &DescriptorProto) -> io::Result<String> {
    let name = message.get_name();
    let fields = || message.get_field().iter();
    let declarations = fields().map(declaration).collect::<io::Result<String>>()?;
    let accessors = fields().map(accessors).collect::<io::Result<String>>()?;
    Ok(format!(
        "#[derive(Clone, PartialEq, ::prost::Message)]
        pub struct {name} {{ {declarations} }}
        impl {name} {{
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

/// The Rust type of a field, or of its items if it has several.
fn item_type(field: &FieldDescriptorProto) -> io::Result<&str> {
    let name = field.get_name();
    Ok(match field.get_field_type() {
        Type::TYPE_BOOL => "bool",
        Type::TYPE_BYTES => "u8",
        Type::TYPE_INT64 => "i64",
        Type::TYPE_UINT64 => "u64",
        Type::TYPE_ENUM | Type::TYPE_MESSAGE => {
            field.get_type_name().trim_start_matches(".eraftpb.")
        }
        other => return Err(io::Error::other(format!("{name} has the type {other:?}"))),
    })
}

fn declaration(field: &FieldDescriptorProto) -> io::Result<String> {
    let (name, tag, item) = (field.get_name(), field.get_number(), item_type(field)?);
    let kind = field.get_field_type();
    // prost calls TYPE_UINT64 uint64, and so on.
    let encoding = format!("{kind:?}").replace("TYPE_", "").to_lowercase();
    let (attribute, rust_type) = match kind {
        _ if field.get_label() == Label::LABEL_REPEATED => {
            (format!("{encoding}, repeated"), format!("Vec<{item}>"))
        }
        Type::TYPE_BYTES => ("bytes = \"vec\"".to_owned(), format!("Vec<{item}>")),
        Type::TYPE_ENUM => (format!("enumeration = \"{item}\""), "i32".to_owned()),
        Type::TYPE_MESSAGE => (format!("{encoding}, optional"), format!("Option<{item}>")),
        _ => (encoding, item.to_owned()),
    };
    Ok(format!(
        "#[prost({attribute}, tag = \"{tag}\")] pub {name}: {rust_type},\n"
    ))
}

fn accessors(field: &FieldDescriptorProto) -> io::Result<String> {
    let (name, kind, item) = (field.get_name(), field.get_field_type(), item_type(field)?);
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
