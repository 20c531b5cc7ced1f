//! Tests a node's disk in a real browser, in a worker as in the product.
//!
//! - [`hand`]: creates batches, and reads and changes rows without the disk's knowledge
//! - [`script`]: replaces functions of the browser that the disk calls
//! - [`writing`]: what was written can be read again
//! - [`fencing`]: a host that has lost its epoch
//! - [`failing`]: aborted writes, a full disk, a database deleted under its owner
//! - [`faults`]: a disk that fails on purpose, and writes that are tried again
//! - [`damage`]: rows that are damaged or missing
//! - [`reader`]: reading a disk without its host
//! - [`tools`]: wiping and damaging a disk on purpose

use wasm_bindgen_test::wasm_bindgen_test_configure;

mod damage;
mod failing;
mod faults;
mod fencing;
mod hand;
mod reader;
mod script;
mod tools;
mod writing;

wasm_bindgen_test_configure!(run_in_dedicated_worker);
