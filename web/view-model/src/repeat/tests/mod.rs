mod capture;
pub mod comparing;
mod editing;
