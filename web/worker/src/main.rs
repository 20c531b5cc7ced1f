const _: () = assert!(
    cfg!(any(debug_assertions, not(target_arch = "wasm32"))) || !tabraft::planted::IS_ENABLED,
    "A release of a real node must not have the feature `planted`. Build the simulation with a separate command."
);

fn main() {
    worker::run();
}
