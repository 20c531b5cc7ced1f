fn main() {
    simulation::worker::run();
}
