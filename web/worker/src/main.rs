fn main() {
    worker::run();
}
