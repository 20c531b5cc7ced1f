fn main() {
    #[cfg(target_arch = "wasm32")]
    simulation::worker::run();
}
